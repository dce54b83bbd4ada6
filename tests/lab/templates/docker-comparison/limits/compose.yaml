# Needs a host with all cgroup controllers.
services:
  short:
    image: base:1
    cpus: 0.5
    cpu_shares: 512
    cpuset: "0"
    mem_limit: 64m
    mem_reservation: 32m
    memswap_limit: 96m
    pids_limit: 50
    device_cgroup_rules: ["b 7:0 rm"]
  long:
    image: base:1
    deploy:
      resources:
        limits: { cpus: "0.75", memory: 48m, pids: 40 }
        reservations: { cpus: "0.1", memory: 24m }
  rare:
    image: base:1
    cpu_period: 50000
    cpu_quota: 40000
    mem_swappiness: 10
    oom_kill_disable: true
    cgroup_parent: compared.slice
    blkio_config:
      weight: 300
      device_read_bps: [{ path: /dev/loop0, rate: 2m }]
      device_write_bps: [{ path: /dev/loop0, rate: 1m }]
      device_read_iops: [{ path: /dev/loop0, rate: 20 }]
      device_write_iops: [{ path: /dev/loop0, rate: 10 }]
