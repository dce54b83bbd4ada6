name: systemd
version: 0.1.0
contract: 1
description: Runs programs as systemd units, or under the agent's supervision on hosts without systemd
commands:
  - observe: [systemctl, show, "/--property=[A-Za-z,]+/", --, "**"]
  - observe: [systemctl, --user, show, "/--property=[A-Za-z,]+/", --, "**"]
  - change: [systemctl, daemon-reload]
  - change: [systemctl, --user, daemon-reload]
  - change: [systemctl, --no-reload, "/link|enable|disable/", "/[^-].+/"]
  - change: [systemctl, --user, --no-reload, "/link|enable|disable/", "/[^-].+/"]
  - change: [
      systemctl,
      "/start|restart|reload|stop|reset-failed/",
      "/[^-].*\\.(service|mount|timer)/",
    ]
  - change: [
      systemctl,
      --user,
      "/start|restart|reload|stop|reset-failed/",
      "/[^-].*\\.(service|mount|timer)/",
    ]
  - change: [systemctl, --no-block, "/start|restart/", "/[^-].*\\.service/"]
  - change: [systemctl, --user, --no-block, "/start|restart/", "/[^-].*\\.service/"]
  - change: [systemctl, clean, --what=state, "/[^-].*\\.timer/"]
  - change: [systemctl, --user, clean, --what=state, "/[^-].*\\.timer/"]
  - observe: [systemd-path, user-shared]
  - change: [mkdir, -p, "/\\/.+\\/systemd\\/timers/"]
  - change: [
      sh,
      -ec,
      'mkdir -m 700 "$0"; mkdir -m 1777 "$0/tmp"',
      "/\\/(tmp|var\\/tmp)\\/systemd-private-[^\\/]+/",
    ]
  - change: [touch, "/--date=@\\d+/", "/\\/.+\\/systemd\\/timers\\/stamp-.+\\.timer/"]
  - change: [systemctl, --no-reload, "/disable|mask/", --now, "**"]
  - change: [systemctl, --user, --no-reload, "/disable|mask/", --now, "**"]
  - observe: [/usr/lib/systemd/system-generators/podman-system-generator, --dryrun]
  - observe: [
      env,
      "/XDG_CONFIG_HOME=.*/",
      /usr/lib/systemd/system-generators/podman-system-generator,
      --user,
      --dryrun,
    ]
  - observe: [podman, container, exists, "/[^-].*/"]
  - attach: ["**"]
  - spawn: ["**"]
reads:
  - /sys/fs/selinux/enforce
  - /sys/fs/cgroup/cgroup.controllers
  - /sys/fs/cgroup/**/cgroup.controllers
  - /proc/cgroups
  - /proc/*/stat
  - /proc/*/mountinfo
  - /tmp/systemd-private-*
  - /var/tmp/systemd-private-*
  - /proc/uptime
  - /var/lib/systemd/timers
  - /proc/sys/kernel/random/boot_id
writes:
  - "{units}/{name}.service"
  - "{units}/{name}.timer"
  - "{units}/{name}.env"
  - "{units}/{name}.podman.env"
  - "{units}/*.mount"
  - "{data}/{name}.service"
  - "{runtime}/{name}.pid"
  - "{logs}/{name}.log"
limits: { deadline: 10 s, memory: 128 MiB }
