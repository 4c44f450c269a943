# promtool test rules alerts_test.yml: when each alert fires, and when not.
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  - name: all is well
    interval: 1m
    input_series:
      - series: 'up{job="twg",instance="a"}'
        values: '1x90'
      - series: 'twg_live{instance="a"}'
        values: '1x90'
      - series: 'twg_streams{instance="a",pipeline="p"}'
        values: '4x90'
      - series: 'twg_source_open{instance="a",pipeline="p"}'
        values: '1x90'
      - series: 'twg_lag_seconds{instance="a",pipeline="p"}'
        values: '2x90'
      - series: 'twg_lag_records{instance="a",pipeline="p"}'
        values: '10+1x90'
      - series: 'twg_sink_bottleneck{instance="a",pipeline="p"}'
        values: '0x90'
      - series: 'twg_backpressure_state{instance="a",pipeline="p",state="critical"}'
        values: '0x90'
      - series: 'twg_alarms_total{instance="a",pipeline="p"}'
        values: '3x90'
      - series: 'twg_recovery_unrecoverable_positions{instance="a",pipeline="p",sink="s"}'
        values: '0x90'
      - series: 'twg_start_time_seconds{instance="a"}'
        values: '0x90'
    alert_rule_test: &none
      - {eval_time: 80m, alertname: TwgDown, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgStuck, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgNotReady, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgNobodyReads, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgLagGrows, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgSourceWaits, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgCommitsFail, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgAlarm, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgPluginRestarts, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgBackpressureCritical, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgSinkIsBottleneck, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgSecondarySheds, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgSecondaryStalls, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgRecoveryBacklogGrows, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgUnrecoverable, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgRecordsSetAside, exp_alerts: []}
      - {eval_time: 80m, alertname: TwgRecordsRefused, exp_alerts: []}

  - name: a host in the group has nothing to read, another has
    interval: 1m
    input_series:
      - series: 'twg_streams{instance="a",pipeline="p"}'
        values: '0x90'
      - series: 'twg_streams{instance="b",pipeline="p"}'
        values: '4x90'
      - series: 'twg_source_open{instance="a",pipeline="p"}'
        values: '1x90'
      - series: 'twg_not_ready{instance="a",pipeline="p",reason="no_assignment"}'
        values: '1x90'
    alert_rule_test: *none

  - name: a directory has no files to read
    interval: 1m
    input_series:
      - series: 'twg_source_waiting_seconds{instance="a",pipeline="p"}'
        values: '0+60x90'
      - series: 'twg_streams{instance="a",pipeline="p"}'
        values: '0x90'
      - series: 'twg_source_open{instance="a",pipeline="p"}'
        values: '1x90'
    alert_rule_test: *none

  - name: a host that only recovers has no stream, and no source
    interval: 1m
    input_series:
      - series: 'twg_streams{instance="a",pipeline="p"}'
        values: '0x90'
      - series: 'twg_recovery_furthest_behind_positions{instance="a",pipeline="p"}'
        values: '100000-100x90'
    alert_rule_test: *none

  - name: a lag that shrinks, and a commit that failed once
    interval: 1m
    input_series:
      - series: 'twg_lag_seconds{instance="a",pipeline="p"}'
        values: '9000x90'
      - series: 'twg_lag_records{instance="a",pipeline="p"}'
        values: '100000-100x90'
      - series: 'twg_commit_failures_total{instance="a",pipeline="p"}'
        values: '0x78 1x12'
      - series: 'twg_gate_receipt_to_commit_seconds{instance="a",pipeline="p"}'
        values: '0x90'
    alert_rule_test: *none

  - name: other hosts deliver or rebuild what secondaries lack
    interval: 1m
    input_series:
      - series: 'twg_recovery_live_positions{instance="a",pipeline="p",sink="s"}'
        values: '500x90'
      - series: 'twg_recovery_backlog_positions{instance="a",pipeline="p",sink="s"}'
        values: '0x90'
      - series: 'twg_lane_rows_total{instance="b",pipeline="p",sink="s"}'
        values: '0+5x90'
      - series: 'twg_recovery_live_positions{instance="a",pipeline="p",sink="t"}'
        values: '500x90'
      - series: 'twg_recovery_backlog_positions{instance="a",pipeline="p",sink="t"}'
        values: '0x90'
      - series: 'twg_recovery_rebuilt_positions_total{instance="b",pipeline="p",sink="t"}'
        values: '0+5x90'
    alert_rule_test: *none

  - name: a start finds a loss before the first scrape
    interval: 1m
    input_series:
      - series: 'twg_start_time_seconds{instance="a"}'
        values: '_x75 4490x15'
      - series: 'twg_alarms_total{instance="a",pipeline="p"}'
        values: '_x75 1x15'
      - series: 'twg_lane_set_aside_rows_total{instance="a",pipeline="p",sink="s"}'
        values: '_x75 1x15'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="TwgAlarm"}', value: 1}
          - {labels: '{alertname="TwgRecordsSetAside"}', value: 1}

  - name: a source that waits moves on, until one stream stops
    interval: 1m
    input_series:
      - series: 'twg_source_waiting_seconds{instance="a",pipeline="p"}'
        values: '0+60x90'
      - series: 'twg_stream_tail{instance="a",pipeline="p",topic="t",partition="0"}'
        values: '0+10x90'
      - series: 'twg_stream_tail{instance="a",pipeline="p",topic="t",partition="1"}'
        values: '0+10x50 500x40'
    alert_rule_test:
      - {eval_time: 60m, alertname: TwgSourceWaits, exp_alerts: []}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="TwgSourceWaits"}', value: 1}

  - name: everything is wrong
    interval: 1m
    input_series:
      - series: 'up{job="twg",instance="b"}'
        values: '0x90'
      - series: 'twg_live{instance="a"}'
        values: '0x90'
      - series: 'twg_not_ready{instance="a",pipeline="p",reason="sink_failing"}'
        values: '1x90'
      - series: 'twg_not_ready{instance="a",pipeline="p",reason="no_assignment"}'
        values: '1x90'
      - series: 'twg_streams{instance="a",pipeline="p"}'
        values: '0x90'
      - series: 'twg_source_open{instance="a",pipeline="p"}'
        values: '1x90'
      - series: 'twg_lag_seconds{instance="a",pipeline="p"}'
        values: '600x90'
      - series: 'twg_lag_records{instance="a",pipeline="p"}'
        values: '10+10x90'
      - series: 'twg_commit_failures_total{instance="a",pipeline="p"}'
        values: '0+1x90'
      - series: 'twg_gate_receipt_to_commit_seconds{instance="a",pipeline="p"}'
        values: '120x90'
      - series: 'twg_alarms_total{instance="a",pipeline="p"}'
        values: '0x75 1x15'
      - series: 'twg_plugin_restarts_total{instance="a",pipeline="p",part="source",plugin="kafka-source"}'
        values: '0+1x90'
      - series: 'twg_backpressure_state{instance="a",pipeline="p",state="critical"}'
        values: '1x90'
      - series: 'twg_sink_bottleneck{instance="a",pipeline="p"}'
        values: '1x90'
      - series: 'twg_lane_shed_rows_total{instance="a",pipeline="p",sink="s"}'
        values: '0+5x90'
      - series: 'twg_recovery_furthest_behind_positions{instance="a",pipeline="p"}'
        values: '10+10x150'
      - series: 'twg_recovery_live_positions{instance="a",pipeline="p",sink="s"}'
        values: '500x90'
      - series: 'twg_recovery_backlog_positions{instance="a",pipeline="p",sink="s"}'
        values: '0x90'
      - series: 'twg_lane_rows_total{instance="a",pipeline="p",sink="s"}'
        values: '100x90'
      - series: 'twg_recovery_unrecoverable_positions{instance="a",pipeline="p",sink="s"}'
        values: '7x90'
      - series: 'twg_lane_set_aside_rows_total{instance="a",pipeline="p",sink="s"}'
        values: '0+1x90'
      - series: 'twg_typed_records_total{instance="a",pipeline="p",sink="s",contract="c",outcome="clean"}'
        values: '0+949x90'
      - series: 'twg_typed_records_total{instance="a",pipeline="p",sink="s",contract="c",outcome="refused"}'
        values: '0+51x90'
      - series: 'twg_refused_records_total{instance="a",pipeline="p",sink="s",contract="c",reason="dq"}'
        values: '0+50x90'
      - series: 'twg_refused_records_total{instance="a",pipeline="p",sink="s",contract="c",reason="decode"}'
        values: '0+1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="TwgDown"}', value: 1}
          - {labels: '{alertname="TwgStuck"}', value: 1}
          - {labels: '{alertname="TwgNotReady"}', value: 1}
          - {labels: '{alertname="TwgNobodyReads"}', value: 1}
          - {labels: '{alertname="TwgLagGrows"}', value: 1}
          - {labels: '{alertname="TwgCommitsFail"}', value: 1}
          - {labels: '{alertname="TwgAlarm"}', value: 1}
          - {labels: '{alertname="TwgPluginRestarts"}', value: 1}
          - {labels: '{alertname="TwgBackpressureCritical"}', value: 1}
          - {labels: '{alertname="TwgSinkIsBottleneck"}', value: 1}
          - {labels: '{alertname="TwgSecondarySheds"}', value: 1}
          - {labels: '{alertname="TwgSecondaryStalls"}', value: 1}
          - {labels: '{alertname="TwgRecoveryBacklogGrows"}', value: 1}
          - {labels: '{alertname="TwgUnrecoverable"}', value: 1}
          - {labels: '{alertname="TwgRecordsSetAside"}', value: 1}
          - {labels: '{alertname="TwgRecordsRefused"}', value: 1}
