package main

import (
	"database/sql"
	"errors"
)

// entries is the ledger.Table, seen through one transaction.
type entries struct{ tx *sql.Tx }

func (e entries) Get(key string) (value []byte, err error) {
	err = e.tx.QueryRow(`select value from _twg_ledger where key = ?`, key).Scan(&value)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	return value, err
}

func (e entries) Scan(prefix string) (values [][]byte, err error) {
	rows, err := e.tx.Query(`select value from _twg_ledger where key between ? and ?`, prefix, prefix+"\x7f")
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var value []byte
		if err := rows.Scan(&value); err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, rows.Err()
}

func (e entries) Put(key string, value []byte) error {
	_, err := e.tx.Exec(`insert or replace into _twg_ledger values (?, ?)`, key, value)
	return err
}

func (e entries) Delete(key string) error {
	_, err := e.tx.Exec(`delete from _twg_ledger where key = ?`, key)
	return err
}
