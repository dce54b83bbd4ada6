tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    forge: { type: Network, properties: { elastic: true, isolated: true } }

    server:
      type: Container
      properties:
        image: docker.io/example/forge:1.24
        aliases: [forge]
        environment:
          USER_UID: "1000"
          USER_GID: "1000"
          FORGE__database__DB_TYPE: postgres
          FORGE__database__HOST: db:5432
          # decide: FORGE__database__PASSWD looks like a secret, and would be stored unencrypted in
          # the cluster state
          # To store it as a secret, move the value to .env and write ${FORGE__database__PASSWD} here
          FORGE__database__PASSWD: forge
        restart: always
        files: { /etc/timezone: /etc/timezone, /etc/localtime: /etc/localtime }
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: forge
        - directory: { node: server-data, relationship: { properties: { inside: /data } } }
        - port: http
        - port: { node: ssh, relationship: { properties: { inside: 22 } } }
        - dependency: db
    # differs: ./forge is now under /srv/forge; --in-place keeps the current path
    server-data:
      type: Directory
      properties: { path: /srv/forge/forge, keep: true, single_copy: true }
    http: { type: Port, properties: { port: 3000, forward_to_container: true } }
    ssh: { type: Port, properties: { port: 222, forward_to_container: true } }

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:14
        restart: always
        environment:
          POSTGRES_USER: forge
          # decide: POSTGRES_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # To store it as a secret, move the value to .env and write ${POSTGRES_PASSWORD} here
          POSTGRES_PASSWORD: forge
          POSTGRES_DB: forge
        aliases: [forge-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: forge
        - directory:
            node: postgres
            relationship: { properties: { inside: /var/lib/postgresql/data } }
    # differs: ./postgres is now under /srv/forge; --in-place keeps the current path
    postgres:
      type: Directory
      properties: { path: /srv/forge/postgres, keep: true, single_copy: true }
