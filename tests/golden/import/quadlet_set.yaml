tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    inner: { type: Network, properties: { internal: true, subnet: 10.91.0.0/24 } }
    # lost: network "proxy" is external, but would be private to this service
    # Import the network's unit together with all containers that use the network
    proxy: { type: Network }

    # lost: the dependency on "postgresql", which was not imported
    # lost: ExecStartPre= in [Service] is not supported
    app:
      type: Container
      description: The application
      properties:
        image: registry.example.org/app:3
        command: [serve, --level, very high, --port, "8080"]
        user: "1000:100"
        # differs: /etc/app/env must exist on every host that runs the service
        environment_files: [/etc/app/env]
        secret_values:
          # decide: secret "app-key" has to be set
          # podman secret inspect --showsecret --format '{{.SecretData}}' app-key | khutulun secret set app-key
          APP_KEY: app-key
        secrets:
          # differs: the secret is at /run/secrets/tls-key in the container instead of
          # /run/secrets/tls.key
          # decide: secret "tls-key" has to be set
          # podman secret inspect --showsecret --format '{{.SecretData}}' tls.key | khutulun secret set tls-key
          TLS_KEY_FILE: tls-key
        drop_capabilities: [ALL]
        add_capabilities: [NET_BIND_SERVICE, CHOWN]
        restart: on-failure
        restart_delay: 320 s
        # differs: "127.0.0.1:8080:8080" is published directly by podman: the port is not reserved,
        # so a deploy cannot detect conflicts
        podman_arguments:
          - --publish
          - "127.0.0.1:8080:8080"
          - --read-only
          - --ulimit
          - nofile=1024:2048
          - --cpus
          - "2"
          - --memory-swap=-1
      requirements:
        - network: inner
        - network: proxy
        - directory: { node: files, relationship: { properties: { inside: /files } } }
        - dependency: db
    files: { type: Directory, properties: { path: /srv/files, keep: true, single_copy: true } }

    db:
      type: Container
      properties:
        # decide: the image has no pinned version, so hosts may pull different versions
        image: docker.io/library/postgres
        aliases: [database]
        stop_timeout: 90 s
        allow_new_privileges: true
      requirements:
        - network: inner
        - directory:
            node: rows
            relationship: { properties: { inside: /var/lib/postgresql/data } }
    # differs: rows is initially empty, because the podman volume's data is not copied;
    # --in-place keeps the current path
    rows: { type: Directory, properties: { keep: true, single_copy: true } }
