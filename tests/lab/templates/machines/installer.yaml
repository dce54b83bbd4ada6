tosca_definitions_version: tosca_2_0

description: A machine with an empty disk, which boots from a CD.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    vm:
      type: VirtualMachine
      properties: { memory: 64 MiB, disk: 16 MiB, iso: /srv/cd.iso, stop_timeout: 1 s }
