# Read the release notes before you change the version.

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    PHOTOS_VERSION: { type: string, default: release }
    DB_PASSWORD: { type: string, metadata: { khutulun.secret: true } }
    DB_USERNAME: { type: string, default: postgres }
    DB_DATABASE_NAME: { type: string, default: photos }

  node_templates:
    net: { type: Network } # members run on one host, and reach each other by name

    photos-server:
      type: Container
      properties:
        image: { $concat: ["ghcr.io/example/photos-server:", { $get_input: PHOTOS_VERSION }] }
        aliases: [photos_server]
        files: { /etc/localtime: /etc/localtime }
        # decide: DB_PASSWORD looks like a secret in photos/.env, and would be stored unencrypted in
        # the cluster state
        # Set a secret for it, then import again with --replace --secret VARIABLE=SECRET
        environment_files: [env]
        restart: always
        allow_new_privileges: true
      artifacts: { env: { type: File, file: photos/.env } }
      requirements:
        - network: net
        - directory: { node: library, relationship: { properties: { inside: /data } } }
        - port: photos-server-2283
        - dependency: redis
        - dependency: database
    # Do not edit the next line. Change the value of UPLOAD_LOCATION in the .env file
    # differs: ./library is now under /srv/photos instead of next to the compose file;
    # --in-place keeps the current path
    library: { type: Directory, properties: { path: /srv/photos/library, keep: true } }
    photos-server-2283: { type: Port, properties: { port: 2283 } }

    redis:
      type: Container
      properties:
        image: docker.io/valkey/valkey:8@sha256:81db6d39e1bba3b3ff32bd3a1b19a6d69690f94a3954ec131277b9a26b95b3aa
        aliases: [photos_redis]
        restart: always
        allow_new_privileges: true
      requirements:
        - network: net

    database:
      type: Container
      properties:
        image: ghcr.io/example/postgres:14
        aliases: [photos_postgres]
        environment:
          # decide: POSTGRES_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # khutulun secret set photos-database, then import again with --replace --secret POSTGRES_PASSWORD=photos-database
          POSTGRES_PASSWORD: { $get_input: DB_PASSWORD }
          POSTGRES_USER: { $get_input: DB_USERNAME }
          POSTGRES_DB: { $get_input: DB_DATABASE_NAME }
        restart: always
        allow_new_privileges: true
        podman_arguments: [--shm-size, 128mb]
      requirements:
        - network: net
        - directory:
            node: postgres
            relationship: { properties: { inside: /var/lib/postgresql/data } }
    # differs: ./postgres is now under /srv/photos instead of next to the compose file;
    # --in-place keeps the current path
    postgres: { type: Directory, properties: { path: /srv/photos/postgres, keep: true } }

  policies:
    - redis-answers:
        type: HealthCheck
        targets: [redis]
        properties:
          command: [redis-cli, ping]
          inside: true
          timeout: 30 s
          start: 90 s
