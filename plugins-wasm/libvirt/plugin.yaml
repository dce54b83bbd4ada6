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
  - "{data}/{name}/*"
writes:
  - "{data}/{name}.libvirt"
  - "{data}/{name}.libvirt/*"
calls: [process]
limits: { deadline: 30 s, memory: 128 MiB }
host_checks:
  doctor: {}
  requirements:
    libvirt:
      feature: virtual machines
      programs: [virsh, qemu-img]
      apt: libvirt-daemon-system libvirt-clients qemu-utils qemu-kvm
      dnf: libvirt-daemon-kvm libvirt-client qemu-img
    cloud_init:
      feature: cloud-init
      optional: true
      programs: [genisoimage]
      apt: genisoimage
      dnf: genisoimage
    ports:
      feature: ports of machines
      optional: true
      programs: [virsh, passt]
      version: "9.2"
      apt: passt
      dnf: passt
    user_directories:
      feature: rootless virtiofs directories
      optional: true
      programs: [virsh]
      version: "10.0"
    read_only:
      feature: read-only virtiofs directories
      optional: true
      programs: [virsh]
      version: "11.0"
