# Scanned letters, with full-text search.
# The first user is made with: manage.py createsuperuser

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    broker:
      type: Container
      properties:
        image: docker.io/library/redis:8
        restart: always
        aliases: [archive-broker-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: redisdata, relationship: { properties: { inside: /data } } }
    redisdata: { type: Directory, properties: { keep: true, single_copy: true } }

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:18
        restart: always
        environment:
          POSTGRES_DB: letters
          POSTGRES_USER: letters
          # decide: POSTGRES_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # To store it as a secret, move the value to .env and write ${POSTGRES_PASSWORD} here
          POSTGRES_PASSWORD: letters # change this before the first start
        aliases: [archive-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: pgdata, relationship: { properties: { inside: /var/lib/postgresql } } }
    pgdata: { type: Directory, properties: { keep: true, single_copy: true } }

    webserver:
      type: Container
      properties:
        # decide: the image has no pinned version, so hosts may pull different versions
        image: registry.example.org/letters:latest
        restart: always
        environment:
          LETTERS_REDIS: redis://broker:6379
          LETTERS_DBHOST: db
          LETTERS_READER: http://reader:9998
        aliases: [archive-webserver-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - dependency: db
        - dependency: broker
        - dependency: converter
        - dependency: reader
        - port: http
        - directory: { node: data, relationship: { properties: { inside: /srv/letters/data } } }
        - directory: { node: export, relationship: { properties: { inside: /srv/letters/export } } }
        - directory:
            node: consume
            relationship: { properties: { inside: /srv/letters/consume } }
    http: { type: Port, properties: { port: 8000, forward_to_container: true } }
    data: { type: Directory, properties: { keep: true, single_copy: true } }
    # differs: ./export is now under /srv/archive; --in-place keeps the current path
    export:
      type: Directory
      properties: { path: /srv/archive/export, keep: true, single_copy: true }
    # differs: ./consume is now under /srv/archive; --in-place keeps the current path
    # lost: The env file "archive/letters.env" does not exist
    # Create the file, or add "required: false"
    consume:
      type: Directory
      properties: { path: /srv/archive/consume, keep: true, single_copy: true }

    converter:
      type: Container
      properties:
        image: registry.example.org/converter:8
        # Scripts of the documents must not run.
        command: [converter, --disable-javascript=true]
        restart: always
        aliases: [archive-converter-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net

    reader:
      type: Container
      properties:
        # decide: the image has no pinned version, so hosts may pull different versions
        image: registry.example.org/reader
        restart: always
        aliases: [archive-reader-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
