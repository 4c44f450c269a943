# Earthquakes from a Kafka topic into a Delta table. The defaults are those of
#   twg dev zerobus examples/hcl/kafka-zerobus.sql
# For a workspace, run that SQL there and set the four variables of the sink.

contract "earthquakes" {
  keep_other = false

  column "id" { type = "string" }
  column "place" {
    type     = "string"
    from     = "/properties/place"
    nullable = true
  }
  column "mag" {
    type     = "float64"
    from     = "/properties/mag"
    nullable = true
  }
  column "time" {
    type = "timestamp"
    from = "/properties/time"
    unit = "ms"
  }
}

pipeline "earthquakes" {
  contract = "earthquakes"

  source "kafka-source" {
    config {
      brokers = [env("TWG_BROKERS", "127.0.0.1:9092")]
      topics  = ["earthquakes"]
      group   = "twg-zerobus"
    }
  }

  sink "zerobus" "delta" {
    config {
      endpoint      = env("TWG_ZEROBUS_ENDPOINT", "http://127.0.0.1:9470")
      workspace_url = env("TWG_WORKSPACE_URL", "http://127.0.0.1:9471")
      client_id     = env("TWG_CLIENT_ID", "twg-dev")
      client_secret = env("TWG_CLIENT_SECRET", "twg-dev-secret")
      table         = "main.default.earthquakes"
      refused_table = "main.default.earthquakes_refused"
    }
  }
}
