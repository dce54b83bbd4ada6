name: nspawn
version: 0.1.0
contract: 2
description: Runs system containers with systemd-nspawn, and registers them with machinectl
realises:
  nodes: ["org.khutulun:1.0::SystemContainer"]
commands:
  - observe: [cat, --, "/\\/.*\\.tree\\/image/"]
  - observe: [test, -r, "/\\/.*/"]
  - observe: [systemd-nspawn, --version]
  - observe: [df, --output=fstype, --, "*"]
  - change: [/bin/sh, "/\\/.+\\.nspawn\\/run/", "/make|remove/"]
  - attach: [/bin/sh, "/\\/.+\\.nspawn\\/run/", enter, "**"]
  - attach: [journalctl, "**"]
writes:
  - "{data}/{name}.nspawn"
  - "{data}/{name}.nspawn/*"
calls: [process]
limits: { deadline: 30 s, memory: 128 MiB }
host_checks:
  doctor: {}
  requirements:
    nspawn:
      feature: system containers
      programs: [systemd-nspawn, machinectl, nsenter]
      apt: systemd-container
      dnf: systemd-container
    id_mapping:
      feature: directories and secret_values
      optional: true
      programs: [systemd-nspawn]
      version: "250"
