# Read the release notes before you change the version.

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  metadata: { khutulun.private_values: true }
  inputs:
    PHOTOS_VERSION: { type: string, default: release }
    DB_USERNAME: { type: string, default: postgres }
    DB_DATABASE_NAME: { type: string, default: photos }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    photos-server:
      type: Container
      properties:
        image: { $concat: ["ghcr.io/example/photos-server:", { $get_input: PHOTOS_VERSION }] }
        aliases: [photos_server]
        files: { /etc/localtime: /etc/localtime }
        restart: always
        environment:
          UPLOAD_LOCATION: ./library
          DB_DATA_LOCATION: ./postgres
          PHOTOS_VERSION: release
          DB_USERNAME: postgres
          DB_DATABASE_NAME: photos
        secret_values:
          # decide: set secret "photos--db-password" to the value of DB_PASSWORD, unless you have
          # deployed the compose file before
          # khutulun secret set photos--db-password
          DB_PASSWORD: photos--db-password
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: library, relationship: { properties: { inside: /data } } }
        - port: photos-server-2283
        # differs: the service waits until "redis" is healthy, not only until it starts
        - dependency: redis
        - dependency: database
    # Do not edit the next line. Change the value of UPLOAD_LOCATION in the .env file
    # differs: ./library is now under /srv/photos; --in-place keeps the current path
    library:
      type: Directory
      properties: { path: /srv/photos/library, keep: true, single_copy: true }
    photos-server-2283: { type: Port, properties: { port: 2283, forward_to_container: true } }

    redis:
      type: Container
      properties:
        image: docker.io/valkey/valkey:8@sha256:81db6d39e1bba3b3ff32bd3a1b19a6d69690f94a3954ec131277b9a26b95b3aa
        aliases: [photos_redis]
        restart: always
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net

    database:
      type: Container
      properties:
        image: ghcr.io/example/postgres:14
        aliases: [photos_postgres]
        secret_values:
          # decide: set secret "photos--db-password" to the value of DB_PASSWORD, unless you have
          # deployed the compose file before
          # khutulun secret set photos--db-password
          POSTGRES_PASSWORD: photos--db-password
        environment:
          POSTGRES_USER: { $get_input: DB_USERNAME }
          POSTGRES_DB: { $get_input: DB_DATABASE_NAME }
        restart: always
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments:
          - --shm-size
          - 128m
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - directory:
            node: postgres
            relationship: { properties: { inside: /var/lib/postgresql/data } }
    # differs: ./postgres is now under /srv/photos; --in-place keeps the current path
    postgres:
      type: Directory
      properties: { path: /srv/photos/postgres, keep: true, single_copy: true }

  policies:
    - redis-answers:
        type: HealthCheck
        targets: [redis]
        properties:
          command: [/bin/sh, -c, redis-cli ping || exit 1]
          inside: true
          timeout: 30 s
          start: 90 s
