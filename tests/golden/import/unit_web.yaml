# Serves the pages of the office

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # differs: the process counts as ready as soon as it runs, without waiting for its readiness
    # notification
    # To wait for readiness, add a HealthCheck policy
    # lost: the dependency on "postgresql", which was not imported
    # lost: ConditionPathExists= in [Unit] is not supported
    pages:
      type: Process
      description: Pages of the office
      properties:
        command:
          - sh
          - -c
          - exec /usr/bin/pages --port "${PORT}" $OPTIONS --greeting "hello world"
        user: www-data
        group: www-data
        environment: { PORT: "8080", TITLE: Our pages }
        # differs: /etc/default/pages must exist: the process does not start if the file is missing
        environment_files: [/etc/default/pages]
        working_directory: /srv/www
        # differs: Restart=on-abnormal becomes "on-failure", which restarts in more cases
        restart: on-failure
        restart_delay: 2 s
        stop_timeout: 90 s
        memory_limit: 512 MiB
        cpu_limit: 0.5
        # as in the unit; without this line, only the node's directories are writable
        sandbox: false
        settings:
          ExecStartPre: /usr/bin/test -d /srv/www ; /usr/bin/test -w /srv/log
          ExecReload: /bin/kill -HUP $MAINPID
          # The program needs no files of others.
          PrivateTmp: "true"
          ProtectSystem: strict
          ReadWritePaths: /srv/log /srv/www
          LimitNOFILE: "65536"

  policies:
    - pages-restarts: { type: Restart, targets: [pages], properties: { limit: 5 } }
