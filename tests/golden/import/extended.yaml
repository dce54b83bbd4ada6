tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    base:
      type: Container
      properties:
        image: registry.example.org/app:3
        environment: { A: "1", B: "2" }
        restart: always
        aliases: [extended-base-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments:
          - --read-only
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net

    web:
      copy: base
      properties:
        environment: { A: "1", B: "3" }
        aliases: [extended-web-1]
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }

    tool:
      type: Container
      properties:
        image: registry.example.org/tool:1
        files: { /etc/tool.ini: settings }
        restart: "no"
        may_exit: true
        aliases: [extended-tool-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts: { settings: { type: File, file: extended/parts/settings.ini } }
      requirements:
        - network: net
