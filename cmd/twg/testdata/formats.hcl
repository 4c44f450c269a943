contract "orders" {
  format = nonsensitive(env("FORMAT"))
  column "id" { type = "int64" }
}

pipeline "orders" {
  contract = "orders"
  source "file-source" {
    config {
      cluster = "here"
      path    = "."
      format  = "csv"
      csv_as  = nonsensitive(env("CSV_AS"))
    }
  }
  sink "parquet" "lake" {
    config {
      dir  = "lake"
      mode = "append"
    }
  }
}
