tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    migrate:
      type: Container
      properties:
        image: registry.example.org/shop:7
        command: [migrate, --all]
        schedule: once
        retries: 2
        aliases: [migrated-migrate-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - dependency: db

    web:
      type: Container
      properties:
        image: registry.example.org/shop:7
        restart: "no"
        aliases: [migrated-web-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - dependency: migrate
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:17
        restart: "no"
        may_exit: true
        aliases: [migrated-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
