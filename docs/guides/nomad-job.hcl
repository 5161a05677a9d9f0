job "ordeal" {
  type = "batch"
  periodic {
    crons            = ["0 22 * * *"]
    prohibit_overlap = true
  }
  group "shards" {
    count = 16
    constraint { distinct_hosts = true }
    restart { attempts = 2 }
    task "shard" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["/shared/shard.sh", "${NOMAD_ALLOC_INDEX}"]
      }
      resources {  # the defaults are 100 MHz and 300 MB
        cores  = 4
        memory = 8192
      }
    }
  }
}
