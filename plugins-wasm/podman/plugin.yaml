name: podman
version: 0.2.0
contract: 2
description: Runs podman containers as ordinary systemd units
realises:
  nodes: ["org.khutulun:1.0::Container", "org.khutulun:1.0::Network", "org.khutulun:1.0::Pod"]
commands:
  - observe: [podman, --version]
  - observe: [podman, info, --format, "*"]
  - observe: [podman, image, inspect, --format, "*", "/[^-].*/", "**"]
  - change: [podman, pull, "/[^-].*/"]
  - change: [podman, pull, "/--authfile=.+/", "/[^-].*/"]
  - change: [
      flock,
      "/\\/.+\\.images\\.lock/",
      sh,
      -c,
      'podman load --input "$1" && podman tag "$2" "$3"',
      load,
      "/\\/.*/",
      "/[^-].*/",
      "/[^-].*/",
    ]
  - change: [flock, "/\\/.+\\.images\\.lock/", podman, tag, "/[^-].*/", "/[^-].*/"]
  - change: [flock, "/\\/.+\\.images\\.lock/", podman, image, rm, "/[^-].*/"]
  - change: [podman, build, "/--layers=(true|false)/", --tag, "/[^-].*/", "**"]
  - observe: [
      podman,
      images,
      --quiet,
      --sort=created,
      --filter=dangling=true,
      "/--filter=label=.+/",
    ]
  - change: [podman, image, prune, --force, "/--filter=label=org.khutulun.build=.+/"]
  - change: [
      sh,
      -ec,
      'cd "$(mktemp -d)"; trap "rm -r $PWD" EXIT; link=$(echo "${3#*/}" | tr : .); ln -s "$2" "$link"; id=$(podman pull "$1:$link"); podman tag "$id" "$3"; podman untag "$id" "localhost/$link" 2>/dev/null || :',
      load,
      "/oci|dir/",
      "/\\/.*/",
      "/[^-].*/",
    ]
  - attach: [
      sh,
      -ec,
      'cd "$1"; exec podman save --quiet --format=oci-dir --uncompressed --output=. "$2"',
      export,
      "/\\/.*/",
      "/[0-9a-f]+/",
    ]
  - attach: [
      sh,
      -ec,
      'cd "$1"; exec podman push --quiet --remove-signatures "$2" dir:.',
      export,
      "/\\/.*/",
      "/[0-9a-f]+/",
    ]
  - change: [podman, image, rm, "/[^-].*/"]
  - change: [podman, volume, rm, "/[^-].*/"]
  - change: [podman, pod, rm, "/[^-].*/"]
  - observe: [podman, network, exists, "/[^-].*/"]
  - change: [podman, network, create, "/[^-].*/"]
  - change: [podman, network, create, "/--(internal|subnet=.+)/", "/[^-].*/"]
  - change: [podman, network, create, --internal, "/--subnet=.+/", "/[^-].*/"]
  - change: [
      podman,
      network,
      create,
      --disable-dns,
      "/--interface-name=.+/",
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      podman,
      network,
      create,
      --internal,
      --disable-dns,
      "/--interface-name=.+/",
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      podman,
      network,
      create,
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      podman,
      network,
      create,
      --internal,
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      sh,
      -ec,
      'umask 077; mkdir -p "${0%/*}"; new=${0%/*}.${0##*/}; if [ $# = 0 ]; then rm -f "$0"; else printf "%s\n" "$@" > "$new"; mv "$new" "$0"; fi; pid=$(grep -s . "${0%/*}/aardvark.pid") || exit 0; if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid"; fi',
      "/\\/run\\/containers\\/networks\\/aardvark-dns\\/[^\\/]+\\.remote%int/",
      "**",
    ]
  - change: [systemctl, stop, "/khutulun\\..+\\.service/"]
  - observe: [bridge, fdb, show, dev, "/vxlan-\\d+/"]
  - change: [ip, address, flush, dev, "/podman-\\d+/"]
  - change: [
      bridge,
      fdb,
      "/append|del/",
      "00:00:00:00:00:00",
      dev,
      "/vxlan-\\d+/",
      dst,
      "/[\\da-f.:]+/",
    ]
  - change: [
      sh,
      -ec,
      'root=$(mktemp -d); podman run --rm "--network=$1" --rootfs "$root" /none 2> /dev/null || :; rm -rf --one-file-system "$root"',
      release,
      "/[^-].*/",
    ]
  - change: [podman, network, rm, "/[^-].*/"]
  - observe: [podman, container, "/inspect|exists|ls/", "**"]
  - observe: [podman, update, --help]
  - observe: [systemctl, "/is-(active|enabled)/", --quiet, --, "*"]
  - observe: [systemctl, --user, "/is-(active|enabled)/", --quiet, --, "*"]
  - change: [podman, stop, "/[^-].*/"]
  - change: [podman, update, --restart=no, "/[^-].*/"]
  - change: [podman, rename, "/[^-].*/", "/.+\\.before/"]
  - observe: [id, "/-un|-Z/"]
  - observe: [stat, -L, --format=%C, --, "*"]
  - observe: [semodule, --list-modules]
  - observe: [ip, address, show, to, "*"]
  - observe: [iptables, -w, -S]
  - change: [
      sh,
      -c,
      '{ echo "*filter"; iptables -w -S | grep -F "\"$0 " | sed s/^-A/-D/; printf "%s\n" "$@" COMMIT; } | iptables-restore -w --noflush',
      "/khutulun\\..+/",
      "**",
    ]
  - observe: [cat, "/\\/etc\\/sub[ug]id/"]
  - observe: [df, --block-size=1, --output=avail, "*"]
  - observe: [systemctl, is-active, firewalld, netavark-firewalld-reload]
  - observe: [ip, -brief, link, show, type, vxlan]
  - observe: [ufw, show, added]
  - observe: [firewall-cmd, --list-all-zones]
  - attach: [podman, exec, "**"]
  - attach: [journalctl, "**"]
reads:
  - "{units}/{name}.service"
  - /usr/lib/systemd/system-generators
  - /etc/systemd/system/khutulun-names.service
  - "{data}/khutulun.images"
  - /run/containers/networks/aardvark-dns/*
  - /usr/local/lib/systemd/system-generators
  - /usr/local/bin
  - /usr/local/sbin
  - /proc/sys/net/ipv4/ip_unprivileged_port_start
  - /etc/firewalld/firewalld.conf
  - /etc/ufw/ufw.conf
  - /sys/fs/selinux/enforce
writes:
  - "{quadlets}/{name}.container"
  - "{data}/khutulun.images/*"
calls: [process, systemd]
sees: service
limits: { deadline: 60 s, memory: 128 MiB }
host_checks:
  doctor: { programs: [newuidmap, ip] }
  checkDrift: { resources: "rule:iptables:", probe: [iptables, -w, -S] }
  requirements:
    podman: { programs: [podman], version: "4.3", apt: podman, dnf: podman }
    across_hosts:
      feature: networks with across_hosts
      optional: true
      programs: [podman, ip, bridge]
      version: "4.6" # Earlier versions cannot be given the name of the bridge.
      apt: iproute2
      dnf: iproute
      kernel_module: vxlan
