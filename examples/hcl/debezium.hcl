# Debezium's change events, in Avro, into a table that follows the source table:
# inserts, updates and deletes. The columns are those of the envelope's "after".

registry "main" {
  url = nonsensitive(env("TWG_REGISTRY", "http://127.0.0.1:8081"))
}

contract "customers" {
  format      = "avro"
  registry    = "main"
  envelope    = "debezium"
  primary_key = ["id"]
}

pipeline "customers" {
  contract = "customers"

  source "kafka-source" {
    config {
      brokers = [nonsensitive(env("TWG_BROKERS", "127.0.0.1:9092"))]
      topics  = ["shop.public.customers"]
      group   = "twg-customers"
    }
  }

  sink "postgres" "tables" {
    config {
      dsn   = env("TWG_PG_DSN", "postgres://twg@127.0.0.1:5432/twg?sslmode=disable")
      table = "customers"
      mode  = "upsert"
    }
  }
}
