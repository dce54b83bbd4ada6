tosca_definitions_version: tosca_2_0

description: A process, a container, a system container and a virtual machine. Each needs the one before.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    first: { type: Port, properties: { port: 8001 } }
    second: { type: Port, properties: { port: 8002 } }
    third: { type: Port, properties: { port: 8003 } }
    fourth: { type: Port, properties: { port: 8004 } }
    shared: { type: Directory }
    process:
      type: Process
      properties: { command: [busybox, httpd, -f, -p, "8001", -h, /srv/www] }
      requirements: [port: first]
    container:
      type: Container
      properties: { image: "localhost/web:one" }
      requirements:
        - port: { node: second, relationship: { properties: { inside: 80 } } }
        - connection: process
    system:
      type: SystemContainer
      properties: { image: /srv/guests/one.tar, environment: { PORT: "8003" } }
      requirements: [port: third, connection: container]
    vm:
      type: VirtualMachine
      properties:
        memory: 192 MiB
        kernel: /srv/guests/kernel
        initrd: /srv/guests/initrd
        kernel_arguments: console=ttyS0 loglevel=0
      artifacts:
        image: { type: Image, file: one.qcow2 }
      requirements:
        - port: { node: fourth, relationship: { properties: { inside: 80 } } }
        - directory: shared
        - connection: system
