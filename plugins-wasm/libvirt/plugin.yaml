name: libvirt
version: 0.1.0
contract: 2
description: Runs virtual machines with libvirt and QEMU, each started and stopped by a unit
realises:
  nodes: ["org.khutulun:1.0::VirtualMachine"]
commands:
  - observe: [cat, --, "/\\/.*\\.disk\\/image/"]
  - observe: [test, "/-[rw]/", "/\\/.*/"]
  - observe: [virsh, --version]
  - observe: [virsh, -c, "qemu:///system", uri]
  - change: [/bin/sh, "/\\/.+\\.libvirt\\/run/", "/make|remove/"]
  - attach: ["**"] # the console, the journal, and health checks, which run on the host
reads:
  - "/run/{name}/trouble"
  - "{runtime}/{name}/trouble"
writes:
  - "{data}/{name}.libvirt"
  - "{data}/{name}.libvirt/*"
calls: [process]
limits: { deadline: 30 s, memory: 128 MiB }
host_checks:
  doctor: { programs: [virsh, qemu-img, genisoimage, passt] }
