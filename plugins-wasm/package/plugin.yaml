name: package
version: 0.2.0
contract: 2
description: Installs distribution packages, and marks them for autoremove when no service needs them
realises:
  nodes: ["org.khutulun:1.0::Package"]
commands:
  - observe: [dpkg-query, --show, --showformat, "*", "**"]
  - observe: [rpm, --query, --queryformat, "*", "**"]
  - observe: [apt-mark, showauto, "**"]
  - observe: [dnf, --version]
  - observe: [lslocks, --noheadings, --raw, "--output=PID,PATH"]
  - change: [apt-get, update]
  - change: [
      env,
      DEBIAN_FRONTEND=noninteractive,
      NEEDRESTART_SUSPEND=1,
      sh,
      -c,
      'trap exit TERM; [ -z "$(ls /var/lib/dpkg/updates)" ] || setsid --wait dpkg --force-confold --configure --pending; setsid --wait "$@"',
      sh,
      apt-get,
      install,
      --yes,
      "**",
    ]
  - change: [apt-mark, "/auto|manual/", "/[A-Za-z0-9][\\w.+:-]*/"]
  - change: [
      sh,
      -c,
      'trap exit TERM; setsid --wait "$@"',
      sh,
      dnf,
      install,
      --assumeyes,
      --setopt=install_weak_deps=False,
      "**",
    ]
  - change: [
      sh,
      -c,
      &dnfFiles 'trap exit TERM; for file; do if rpm --query --quiet "$(rpm --query --package "$file")"; then setsid --wait dnf reinstall --assumeyes "$file" || exit; fi; done; setsid --wait dnf install --assumeyes --setopt=install_weak_deps=False "$@"',
      sh,
      "**",
    ]
  - change: [dnf, --assumeyes, mark, "/remove|dependency/", "/[A-Za-z0-9][\\w.+:-]*/"]
  # The same installations for `start: false`.
  - change: [
      unshare,
      --mount,
      --propagation,
      slave,
      sh,
      -c,
      &withoutUnits 'd=/run/systemd/system-preset; mkdir -p $d && mount -t tmpfs -o mode=755 khutulun $d && echo "disable *" > $d/00-khutulun.preset && printf "%s\n" "#!/bin/sh" "[ \"\$2\" != defaults ] || set -- \"\$1\" defaults-disabled" "exec /usr/sbin/update-rc.d \"\$@\"" > $d/update-rc.d && echo "#!/bin/sh" > $d/pg_createcluster && chmod +x $d/update-rc.d $d/pg_createcluster && PATH=$d:$PATH SYSTEMD_OFFLINE=1 exec "$@"',
      sh,
      env,
      DEBIAN_FRONTEND=noninteractive,
      NEEDRESTART_SUSPEND=1,
      sh,
      -c,
      'trap exit TERM; [ -z "$(ls /var/lib/dpkg/updates)" ] || setsid --wait dpkg --force-confold --configure --pending; setsid --wait "$@"',
      sh,
      apt-get,
      install,
      --yes,
      "**",
    ]
  - change: [
      unshare,
      --mount,
      --propagation,
      slave,
      sh,
      -c,
      *withoutUnits,
      sh,
      sh,
      -c,
      'trap exit TERM; setsid --wait "$@"',
      sh,
      dnf,
      install,
      --assumeyes,
      --setopt=install_weak_deps=False,
      "**",
    ]
  - change: [
      unshare,
      --mount,
      --propagation,
      slave,
      sh,
      -c,
      *withoutUnits,
      sh,
      sh,
      -c,
      *dnfFiles,
      sh,
      "**",
    ]
reads:
  - /var/lib/apt/extended_states
  - /proc/*/cgroup
writes:
  - "{data}/{name}"
  - "{data}/{name}/*"
  - "{data}/khutulun.packages/*"
limits: { deadline: 30 s, memory: 32 MiB }
