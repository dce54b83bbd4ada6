name: distrobox
version: 0.1.0
contract: 2
description: Creates Distrobox containers, in which a user's processes run on another distribution
realises:
  nodes: ["org.khutulun:1.0::Box"]
commands:
  - observe: [id, -u, --, "*"]
  - observe: [/bin/sh, "/\\/.+\\.box\\/run/", exists]
  - change: [/bin/sh, "/\\/.+\\.box\\/run/", "/make|remove/", "**"]
  - attach: [/bin/sh, "/\\/.+\\.box\\/run/", "/enter|terminal/", "**"]
  - attach: [journalctl, "**"]
reads:
  - /var/lib/systemd/linger
writes:
  - "{data}/{name}.box"
  - "{data}/{name}.box/*"
calls: [process]
limits: { deadline: 30 s, memory: 128 MiB }
host_checks:
  doctor: {}
  requirements:
    boxes: { programs: [distrobox, podman], apt: distrobox podman, dnf: distrobox podman }
