name: unit
version: 0.1.0
contract: 2
description: Manages a host's existing systemd units and containers without changing their configuration
realises:
  nodes: ["org.khutulun:1.0::Unit"]
commands:
  - observe: [systemctl, show, "/--property=[A-Za-z,]+/", --, "/[^-].*\\.service/"]
  - observe: [systemctl, --user, show, "/--property=[A-Za-z,]+/", --, "/[^-].*\\.service/"]
  - observe: [podman, container, inspect, --format, "*", "/[^-].*/"]
  - observe: [podman, container, inspect, --, "*"]
  - observe: [podman, update, --help]
  - change: [podman, update, "/--restart=(no|always|unless-stopped|on-failure)/", "/[^-].*/"]
  - change: [systemctl, daemon-reload]
  - change: [systemctl, --user, daemon-reload]
  - change: [systemctl, "/start|restart|stop|reset-failed/", "/[^-].*\\.service/"]
  - change: [systemctl, --user, "/start|restart|stop|reset-failed/", "/[^-].*\\.service/"]
  - change: [systemctl, --no-reload, disable, "/[^-].*\\.service/"]
  - change: [systemctl, --user, --no-reload, disable, "/[^-].*\\.service/"]
  - change: [rmdir, --, "/\\/.+\\.service\\.d/"]
  - attach: ["**"]
reads: [/usr/local/bin, /usr/local/sbin]
writes:
  - "{units}/{name}.service"
  - "{units}/*/50-khutulun.conf"
calls: [systemd]
limits: { deadline: 30 s, memory: 32 MiB }
host_checks:
  findContainer: true
