registry "main" {
  url = env("TWG_REGISTRY")
}

contract "every_avro" {
  format   = "avro"
  registry = "main"
}

contract "every_protobuf" {
  format   = "protobuf"
  registry = "main"
  message  = "every.Every"
}

contract "every_json" {
  format   = "json"
  registry = "main"
}

pipeline "every" {
  source "kafka-source" {
    config {
      brokers = [env("TWG_BROKERS")]
      topics  = ["every_avro", "every_protobuf", "every_json"]
      group   = "twg-every"
    }
  }

  topic "every_avro" { contract = "every_avro" }
  topic "every_protobuf" { contract = "every_protobuf" }
  topic "every_json" { contract = "every_json" }

  sink "postgres" "tables" {
    durable = true
    config {
      dsn   = env("TWG_PG_DSN")
      table = "{contract}"
      mode  = "append"
    }
  }
}
