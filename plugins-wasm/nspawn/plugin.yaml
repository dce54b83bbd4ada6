name: nspawn
version: 0.1.0
contract: 2
description: Runs whole systems in containers with systemd-nspawn, as machines that machinectl knows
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
