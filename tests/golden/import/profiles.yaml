tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    debug:
      type: integer
      default: 0
      description: Set to 1 to run the services of profile "debug"

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        restart: "no"
        may_exit: true
        aliases: [profiles-app-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net

    debugger:
      type: Container
      # differs: only the input "debug" enables the service, not tools
      count: { $get_input: debug }
      properties:
        image: registry.example.org/debugger:1
        restart: "no"
        may_exit: true
        aliases: [profiles-debugger-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - dependency: app
