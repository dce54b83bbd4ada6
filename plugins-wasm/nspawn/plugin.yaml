name: nspawn
version: 0.1.0
contract: 2
description: Runs system containers with systemd-nspawn, and registers them with machinectl
realises:
  nodes: ["org.khutulun:1.0::SystemContainer"]
commands:
  - observe: [cat, --, "/\\/.*\\.tree\\/image/"]
  - observe: [test, -r, "/\\/.*/"]
  - change: [/bin/sh, "/\\/.+\\.nspawn\\/run/", "/make|remove/"]
  - attach: [/bin/sh, "/\\/.+\\.nspawn\\/run/", enter, "**"]
  - attach: [journalctl, "**"]
writes:
  - "{data}/{name}.nspawn"
  - "{data}/{name}.nspawn/*"
calls: [process]
limits: { deadline: 30 s, memory: 128 MiB }
host_checks:
  doctor: { programs: [systemd-nspawn, machinectl] }
