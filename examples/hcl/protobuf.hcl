# Protobuf messages, without a registry, into a table with the latest reading of
# each sensor. The columns are the fields of the message.

contract "readings" {
  format      = "protobuf"
  schema_file = nonsensitive(env("TWG_SCHEMA", "examples/schemas/reading.proto"))
  primary_key = ["sensor"]
}

pipeline "readings" {
  contract = "readings"

  source "kafka-source" {
    config {
      brokers = [nonsensitive(env("TWG_BROKERS", "127.0.0.1:9092"))]
      topics  = ["readings"]
      group   = "twg-readings"
    }
  }

  sink "postgres" "tables" {
    config {
      dsn   = env("TWG_PG_DSN", "postgres://twg@127.0.0.1:5432/twg?sslmode=disable")
      table = "readings"
      mode  = "upsert"
    }
  }
}
