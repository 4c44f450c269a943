# Alerts for twg. Every name is explained in docs/metrics.md. Load the file with
# rule_files in prometheus.yml; job="twg" is what scrapes the hosts.
#
# severity: page wants somebody now, ticket in working hours.
groups:
  - name: twg
    rules:
      - alert: TwgDown
        expr: up{job="twg"} == 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: No metrics came for two minutes. The process has ended, or hangs as a whole.

      - alert: TwgStuck
        expr: twg_live == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} is stuck"
          description: Only a new process helps. /live says why; an orchestrator that probes it starts one.

      - alert: TwgNotReady
        expr: twg_not_ready{reason!~"starting|stopping|ended|no_assignment"} == 1
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} is not ready: {{ $labels.reason }}"
          description: /ready of {{ $labels.instance }} says what is wrong, and since when.

      - alert: TwgNobodyReads
        expr: sum by (pipeline) (twg_streams) == 0 and sum by (pipeline) (twg_source_open) > 0 and on (pipeline) twg_not_ready{reason="no_assignment"} == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "No host reads anything for pipeline {{ $labels.pipeline }}"
          description: The source is open on at least one host, and none has a stream. Look at the consumer group and its topics.

      - alert: TwgLagGrows
        expr: twg_lag_seconds > 300 and deriv(twg_lag_records[15m]) > 0
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} falls behind its source"
          description: The oldest record that is not committed has been there for {{ $value | humanizeDuration }}, and the lag grows. If TwgSinkIsBottleneck fires too, the sink is why.

      # By default, Kafka ends a transaction after 15 minutes at the latest.
      - alert: TwgSourceWaits
        expr: twg_source_waiting_seconds > 1200 and on (job, instance, pipeline) changes(twg_stream_tail[20m]) == 0
        labels:
          severity: ticket
        annotations:
          summary: "The source of pipeline {{ $labels.pipeline }} has waited for {{ $value | humanizeDuration }}"
          description: /ready of {{ $labels.instance }} says for what. Records behind a hanging transaction do not count as lag.

      - alert: TwgCommitsFail
        expr: rate(twg_commit_failures_total[10m]) > 0 and twg_gate_receipt_to_commit_seconds > 60
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} cannot commit"
          description: Records are durable and their position is not committed. Nothing is lost; after a restart they would be read again.

      # Most alarms come at a start, before the first scrape, where increase sees nothing.
      - alert: TwgAlarm
        expr: |
          increase(twg_alarms_total[15m]) > 0
            or twg_alarms_total > 0 and on (job, instance) time() - twg_start_time_seconds < 900
        labels:
          severity: page
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} raised an alarm"
          description: What the source and a sink say differs, or something cannot be had any more. The log has a line that begins with ALARM.

      - alert: TwgPluginRestarts
        expr: increase(twg_plugin_restarts_total[15m]) > 3
        labels:
          severity: ticket
        annotations:
          summary: "Plugin {{ $labels.plugin }} ({{ $labels.part }}) of pipeline {{ $labels.pipeline }} is started again and again"
          description: The log says why. A process is also replaced when its session fails, as during an outage of its server.

      - alert: TwgBackpressureCritical
        expr: twg_backpressure_state{state="critical"} == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} is under critical backpressure"
          description: The source is paused. Either the sink is too slow, or memory is short.

      - alert: TwgSinkIsBottleneck
        expr: twg_sink_bottleneck == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The sink of pipeline {{ $labels.pipeline }} is the bottleneck"
          description: Records keep waiting for the sink. More memory would not help; a faster sink would.

      - alert: TwgSecondarySheds
        expr: rate(twg_lane_shed_rows_total[10m]) > 0
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "Secondary {{ $labels.sink }} of pipeline {{ $labels.pipeline }} does not keep up"
          description: What it has no room for is rebuilt from raw. If the backlog grows too, it needs more recovery hosts, or a faster target.

      - alert: TwgSecondaryStalls
        expr: |
          max by (pipeline, sink) (twg_recovery_live_positions + twg_recovery_backlog_positions) > 0
            unless on (pipeline, sink) rate(twg_lane_rows_total[10m]) > 0
            unless on (pipeline, sink) rate(twg_recovery_rebuilt_positions_total[10m]) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Secondary {{ $labels.sink }} of pipeline {{ $labels.pipeline }} lacks records and takes none"
          description: It is down or does not answer, or no host reads its streams; twg status names them. Keep this rule's for above the sink's max_file_age.

      - alert: TwgRecoveryBacklogGrows
        expr: twg_recovery_furthest_behind_positions > 0 and deriv(twg_recovery_furthest_behind_positions[1h]) > 0
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "A secondary of pipeline {{ $labels.pipeline }} falls ever further behind raw"
          description: "{{ $value }} positions are missing. Start more hosts with the role recovery."

      - alert: TwgUnrecoverable
        expr: twg_recovery_unrecoverable_positions > 0
        labels:
          severity: page
        annotations:
          summary: "Secondary {{ $labels.sink }} of pipeline {{ $labels.pipeline }} lacks what raw no longer has"
          description: "{{ $value }} positions were pruned from raw before the secondary had them."

      - alert: TwgRecordsSetAside
        expr: |
          increase(twg_lane_set_aside_rows_total[1h]) > 0
            or twg_lane_set_aside_rows_total > 0 and on (job, instance) time() - twg_start_time_seconds < 3600
        labels:
          severity: ticket
        annotations:
          summary: "Secondary {{ $labels.sink }} of pipeline {{ $labels.pipeline }} refuses records"
          description: twg status names them; twg recover --retry-rejected sends them again.

      - alert: TwgRecordsRefused
        expr: |
          sum by (pipeline, sink, contract, reason) (rate(twg_refused_records_total[15m]))
            / ignoring (reason) group_left
          sum by (pipeline, sink, contract) (rate(twg_typed_records_total[15m])) > 0.01
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} refuses {{ $value | humanizePercentage }} of {{ $labels.contract }}, reason {{ $labels.reason }}"
          description: twg refused list names them; twg refused retry sends them again once the contract is mended.
