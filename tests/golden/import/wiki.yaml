tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    wiki:
      type: Container
      properties:
        image: registry.example.org/wiki:2
        environment: { DB_TYPE: postgres, DB_HOST: db, DB_PORT: "5432" }
        secret_values:
          # decide: set secret "wiki--wiki-db-password" to the value of WIKI_DB_PASSWORD, unless you
          # have deployed the compose file before
          # khutulun secret set wiki--wiki-db-password
          DB_PASS: wiki--wiki-db-password
        restart: "no"
        aliases: [wiki-wiki-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: http
        - dependency: db
    http: { type: Port, properties: { port: 3000, forward_to_container: true } }

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:17-alpine
        secret_values:
          # decide: set secret "wiki--wiki-db-password" to the value of WIKI_DB_PASSWORD, unless you
          # have deployed the compose file before
          # khutulun secret set wiki--wiki-db-password
          POSTGRES_PASSWORD: wiki--wiki-db-password
        restart: "no"
        may_exit: true
        aliases: [wiki-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory:
            node: db-data
            relationship: { properties: { inside: /var/lib/postgresql/data } }
    # differs: ./db is now under /srv/wiki; --in-place keeps the current path
    db-data: { type: Directory, properties: { path: /srv/wiki/db, keep: true, single_copy: true } }
