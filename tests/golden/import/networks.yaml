tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # The world may come in here.
    front: { type: Network, properties: { elastic: true, isolated: true } }
    back: { type: Network, properties: { internal: true, subnet: 172.30.0.0/24, isolated: true } }

    proxy:
      type: Container
      properties:
        image: registry.example.org/proxy:1
        restart: "no"
        may_exit: true
        aliases: [networks-proxy-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: front
        - network: back

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        aliases: [api, backend, the-app]
        restart: "no"
        may_exit: true
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: back
        - dependency: db

    db:
      type: Container
      properties:
        image: registry.example.org/db:1
        restart: "no"
        may_exit: true
        aliases: [database, networks-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments:
          - --ip
          - "172.30.0.10"
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: back
