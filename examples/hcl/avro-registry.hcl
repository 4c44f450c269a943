# Two topics of Avro records into two PostgreSQL tables. The columns are those of
# the subjects orders-value and payments-value at the time twg starts.

registry "main" {
  url = nonsensitive(env("TWG_REGISTRY", "http://127.0.0.1:8081"))
  # username = env("TWG_REGISTRY_KEY")
  # password = env("TWG_REGISTRY_SECRET")
}

contract "orders" {
  format   = "avro"
  registry = "main"

  rule "not_negative" { expr = "quantity >= 0" }
}

contract "payments" {
  format   = "avro"
  registry = "main"
}

pipeline "shop" {
  source "kafka-source" {
    config {
      brokers = [nonsensitive(env("TWG_BROKERS", "127.0.0.1:9092"))]
      topics  = ["orders", "payments"]
      group   = "twg-shop"
    }
  }

  topic "orders" { contract = "orders" }
  topic "payments" { contract = "payments" }

  sink "postgres" "tables" {
    config {
      dsn   = env("TWG_PG_DSN", "postgres://twg@127.0.0.1:5432/twg?sslmode=disable")
      table = "{contract}"
      mode  = "append"
    }
  }
}
