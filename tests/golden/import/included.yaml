tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  # lost: The included file is in a remote repository or registry, and only local files are
  # read
  # Download the file, and write its local path here
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        restart: "no"
        may_exit: true
        aliases: [included-app-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - dependency: db

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:17
        files: { /docker-entrypoint-initdb.d/init.sql: init }
        restart: "no"
        may_exit: true
        aliases: [included-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts: { init: { type: File, file: included/database/init.sql } }
      requirements:
        - network: net
