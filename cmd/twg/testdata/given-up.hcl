pipeline "logs" {
  source "file-source" {
    config {
      cluster     = "web-1"
      path        = "logs"
      on_bad_file = "skip"
    }
  }
  sink "postgres" "raw" {
    config {
      dsn                   = "postgres://twg@127.0.0.1:1/twg"
      table                 = "logs"
      durable_without_fsync = true
    }
  }
}
