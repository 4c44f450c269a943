-- The tables of kafka-zerobus.hcl, for a workspace or for twg dev zerobus.

CREATE TABLE main.default.earthquakes (
  id STRING NOT NULL,
  place STRING,
  mag DOUBLE,
  time TIMESTAMP NOT NULL,
  _twg_record_id STRING -- the same in rows that a replay has doubled
);

CREATE TABLE main.default.earthquakes_refused (
  _twg_record_id STRING, cluster STRING, topic STRING, incarnation STRING,
  partition INT, position BIGINT, timestamp_ms BIGINT,
  key BINARY, value BINARY, headers ARRAY<STRUCT<name: BINARY, value: BINARY>>,
  refused_at TIMESTAMP, contract STRING, contract_version STRING,
  reason STRING, rule STRING, detail STRING
);
