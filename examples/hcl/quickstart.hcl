# A week of earthquakes from a Kafka topic into a typed Parquet table.
# "make run" starts a broker that holds them and runs this file.

# Fields without a column are kept in the json column "other".
contract "earthquakes" {
  format      = "json"
  primary_key = ["id"]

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
    max      = 10
  }
  column "time" {
    type = "timestamp"
    from = "/properties/time"
    unit = "ms"
  }
  column "longitude" {
    type = "float64"
    from = "/geometry/coordinates/0"
  }
  column "latitude" {
    type = "float64"
    from = "/geometry/coordinates/1"
  }
  column "depth" {
    type = "float64"
    from = "/geometry/coordinates/2"
    doc  = "Kilometres below the surface."
  }
}

pipeline "earthquakes" {
  contract = "earthquakes"

  source "kafka-source" {
    config {
      brokers = [nonsensitive(env("TWG_BROKERS", "127.0.0.1:9092"))]
      topics  = ["earthquakes"]
      group   = "twg-quickstart"
    }
  }

  sink "parquet" "lake" {
    config {
      dir  = "./out/earthquakes"
      mode = "append"
    }
  }
}
