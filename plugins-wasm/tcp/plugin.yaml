name: tcp
version: 0.1.0
contract: 1
description: Reserves TCP and UDP ports, and gives each connection the address of its target
realises:
  nodes: ["org.khutulun:1.0::Port"]
  edges:
    - { type: "org.khutulun:1.0::Connection", side: source }
commands:
  - observe: [ss, -Hlntup]
  - observe: [systemctl, is-active, --quiet, --, "*"]
  - observe: [systemctl, --user, is-active, --quiet, --, "*"]
  - observe: [systemctl, show, "/--property=(ControlGroup|UnitFileState)/", --, "*"]
  - observe: [systemctl, --user, show, "/--property=(ControlGroup|UnitFileState)/", --, "*"]
  - observe: [podman, container, inspect, --format, "*", "/[^-].*/"]
reads:
  - /proc/net/tcp
  - /proc/net/tcp6
  - /proc/net/udp
  - /proc/net/udp6
  - /proc/*/cgroup
  - /proc/*/stat
  - "{runtime}/*.pid"
calls: [firewall]
limits: { deadline: 30 s, memory: 32 MiB }
host_checks:
  requirements:
    open_to:
      optional: true
      programs: [nft]
      apt: nftables
      dnf: nftables
      kernel_module: nf_tables
