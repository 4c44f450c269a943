http:
  enabled: false
metrics:
  none: {}
input:
  kafka_franz:
    seed_brokers: ["${broker}"]
    topics: ["${topic}"]
    consumer_group: "${group}"
    start_from_oldest: true
    checkpoint_limit: 10000 # for each partition: several batches in flight
    commit_period: 1s
    fetch_max_wait: 100ms
    batching:
      count: 1000
      period: 100ms
output:
  sql_insert:
    driver: postgres
    dsn: "${dsn}"
    table: "${table}"
    columns: [part, pos, value]
    args_mapping: root = [@kafka_partition, @kafka_offset, content().string()]
    suffix: on conflict do nothing
    max_in_flight: 4
    conn_max_idle: 4
