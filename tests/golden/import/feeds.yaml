tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    reader:
      type: Container
      properties:
        image: docker.io/example/reader:2.2.11
        environment:
          # decide: DATABASE_URL looks like a secret, and would be stored unencrypted in the cluster
          # state
          # To store it as a secret, move the value to .env and write ${DATABASE_URL} here
          DATABASE_URL: postgres://reader:secret@db/reader?sslmode=disable
          RUN_MIGRATIONS: "1"
          CREATE_ADMIN: "1"
          ADMIN_USERNAME: admin
          # decide: ADMIN_PASSWORD looks like a secret, and would be stored unencrypted in the cluster
          # state
          # To store it as a secret, move the value to .env and write ${ADMIN_PASSWORD} here
          ADMIN_PASSWORD: test123
        restart: "no"
        aliases: [feeds-reader-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 8080 } } }
        - dependency: db
    http: { type: Port, properties: { port: 80, forward_to_container: true } }

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:17-alpine
        environment:
          POSTGRES_USER: reader
          # decide: POSTGRES_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # To store it as a secret, move the value to .env and write ${POSTGRES_PASSWORD} here
          POSTGRES_PASSWORD: secret
        restart: "no"
        aliases: [feeds-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory:
            node: reader-db
            relationship: { properties: { inside: /var/lib/postgresql/data } }
    reader-db: { type: Directory, properties: { keep: true, single_copy: true } }

  policies:
    - db-answers:
        type: HealthCheck
        targets: [db]
        properties:
          command: [pg_isready, -U, reader]
          inside: true
          interval: 10 s
          timeout: 30 s
          start: 1 m
