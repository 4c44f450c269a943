package main

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/config"
)

const askRegistryAgain = time.Second

// awaitRegistry repeats ask while its error may pass, within the command's --connect-timeout.
func (a *app) awaitRegistry(ctx context.Context, secrets *config.Secrets, mayPass func(error) bool, ask func(context.Context) error) error {
	for began, first := time.Now(), true; ; first = false {
		switch err := ask(ctx); {
		case ctx.Err() != nil:
			return errInterrupted
		case err == nil || !mayPass(err):
			return err
		case a.connectTimeout > 0 && time.Since(began)+askRegistryAgain > a.connectTimeout:
			return &exitError{exitEnvironment, fmt.Errorf("no schema within %s (--connect-timeout): %s", a.connectTimeout, secrets.Hide(err.Error()))}
		case first:
			a.newLogger(a.stderr, secrets).Warn("waiting for the schema registry", "error", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(askRegistryAgain):
		}
	}
}
