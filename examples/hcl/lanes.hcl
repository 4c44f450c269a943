# Orders from Kafka into a raw table, a typed table, a quarantine and an audit trail.
# Only the raw table holds the source back: what the others miss is rebuilt from it.

contract "orders" {
  format = "json"

  column "id" { type = "int64" }
  column "amount" { type = "decimal(12,2)" }
  column "currency" { type = "string" }

  rule "not_negative" { expr = "amount >= 0" }
  rule "known_currency" { expr = "currency in ['EUR', 'USD']" }
}

pipeline "orders" {
  contract = "orders"

  source "kafka-source" {
    config {
      brokers = [nonsensitive(env("TWG_BROKERS", "127.0.0.1:9092"))]
      topics  = ["orders"]
      group   = "twg-lanes"
    }
  }

  sink "postgres" "raw" {
    role    = "primary-raw"
    durable = true
    config {
      dsn   = env("TWG_PG_DSN", "postgres://twg@127.0.0.1:5432/twg?sslmode=disable")
      table = "orders_raw"
    }
  }

  sink "postgres" "clean" {
    role = "secondary"
    config {
      dsn   = env("TWG_PG_DSN", "postgres://twg@127.0.0.1:5432/twg?sslmode=disable")
      table = "orders"
      mode  = "append"
    }
  }

  sink "postgres" "quarantine" {
    role   = "quarantine"
    buffer = "16MiB"
    config {
      dsn   = env("TWG_PG_DSN", "postgres://twg@127.0.0.1:5432/twg?sslmode=disable")
      table = "orders_quarantine"
      mode  = "append"
    }
  }

  sink "postgres" "audit" {
    role = "audit"
    config {
      dsn   = env("TWG_PG_DSN", "postgres://twg@127.0.0.1:5432/twg?sslmode=disable")
      table = "orders_audit"
      mode  = "append"
    }
  }
}
