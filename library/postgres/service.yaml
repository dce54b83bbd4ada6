tosca_definitions_version: tosca_2_0

description: >-
  PostgreSQL on three hosts, with synchronous replication, automatic failover, TLS and nightly backups. Applications reach
  the primary through the node `primary`, on their own host.

imports:
  - profile: org.khutulun:1.1

data_types:
  SqlName:
    description: The name of a database or a role.
    derived_from: string
    validation: { $matches: [$value, "^[a-z][a-z0-9_]{0,47}$"] }

service_template:
  inputs:
    database:
      description: The name of the application's database.
      type: SqlName
      default: app
    logins:
      description: Maps each login role to the name of the secret with its password. Every role has full rights in the database.
      type: map
      key_schema: SqlName
      entry_schema: string
      default: { app: postgres-password }
    port:
      description: The port at which every host offers the primary.
      type: PortNumber
      default: 5432
    open_to:
      description: The clients that may reach that port, as for a Port. By default, only programs with a connection may.
      type: list
      entry_schema: string
      default: [connections]
    hosts:
      description: The hosts that may store the data. By default, any three hosts do.
      type: list
      entry_schema: string
      default: []
    parameters:
      description: Additional PostgreSQL settings, such as shared_buffers.
      type: map
      entry_schema: string
      default: {}
    backup_to:
      description: The backup destination, as for a Backup policy. The default is on the disk of one host, so change it for production.
      type: string
      default: /var/backups
    backup_secret:
      description: The name of the secret that encrypts the backups, with restic or borg. By default, backups are plain tar files.
      type: string
      required: false
      metadata: { khutulun.secret: false }
    backup_schedule:
      description: The time of the backups, as a systemd calendar expression.
      type: string
      default: "*-*-* 01:30"
    backup_keep:
      description: The number of backups to keep.
      type: integer
      default: 14

  node_templates:
    etcd_package:
      type: Package
      properties: { names: { debian: etcd-server, fedora: etcd }, start: false }
    postgres_package:
      type: Package
      properties: { names: { debian: postgresql, fedora: postgresql-server }, start: false }
    patroni_package:
      type: Package
      properties: { names: { debian: patroni, fedora: patroni }, start: false }
    patroni_etcd_package:
      type: Package
      properties: { names: { debian: python3-etcd, fedora: patroni-etcd }, start: false }
    client_package:
      type: Package
      properties: { names: { debian: postgresql-client, fedora: postgresql }, start: false }
    psycopg_package:
      type: Package
      properties: { names: { debian: python3-psycopg2, fedora: python3-psycopg2 }, start: false }
    haproxy_package:
      type: Package
      properties: { names: { debian: haproxy, fedora: haproxy }, start: false }

    # etcd and PostgreSQL share one directory on each host, so that one command replaces or moves a member.
    data: { type: Directory, properties: { mode: "0700" } }

    # etcd holds Patroni's leader lock.
    etcd_client: { type: Port, properties: { open_to: [connections] } }
    etcd_peer: { type: Port, properties: { open_to: [connections] } }
    etcd_health: { type: Port, properties: { open_to: [] } }
    etcd:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, start] }, { $get_artifact: [SELF, config] }]
        environment:
          DATA_DIR: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
        restart: always
        # etcd ignores the signal and needs no restart: it reads renewed certificates itself.
        reload_signal: HUP
        drain_timeout: 0 s # Patroni switches to another member by itself.
      artifacts:
        start: { type: File, file: start_etcd.py }
        config: { type: RenderedFile, file: etcd.json.j2 }
      requirements:
        - package: etcd_package
        - package: psycopg_package # for Python
        - port: etcd_client
        - port: etcd_peer
        - port: etcd_health
        - directory: data
        - watch: { node: etcd, relationship: { type: TrustedWatch, properties: { port_name: etcd_peer } } }
        - watch: { node: etcd, relationship: { properties: { port_name: etcd_client } } }

    # Patroni runs PostgreSQL, and chooses the primary and the synchronous standby.
    sql: { type: Port, properties: { open_to: [connections] } }
    api: { type: Port, properties: { open_to: [connections] } }
    db:
      type: Process
      properties:
        command: [sh, { $get_artifact: [SELF, start] }]
        environment:
          DATA_DIR: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
          PATRONICTL_CONFIG_FILE: { $get_artifact: [SELF, config] }
        restart: always
        reload_signal: HUP
        drain_timeout: 0 s # The proxies follow Patroni, not the list of replicas.
        stop_timeout: 2 m
        settings:
          # A checkpoint while the primary still serves shortens the pause during its shutdown.
          ExecStop: { $concat: ["-python3 ", { $get_artifact: [SELF, member] }, " checkpoint"] }
          # Only Patroni gets SIGTERM. It stops PostgreSQL, and then passes the leader lock to the synchronous standby.
          KillMode: mixed
      artifacts:
        start: { type: File, file: start_patroni.sh }
        member: { type: File, file: member.py }
        config: { type: RenderedFile, file: patroni.yaml.j2 }
      requirements:
        - package: postgres_package
        - package: patroni_package
        - package: patroni_etcd_package
        - port: sql
        - port: api
        - directory: data
        - connection:
            node: etcd
            relationship: { type: TrustedConnections, properties: { port_name: etcd_client } }
        - watch: { node: db, relationship: { type: TrustedWatch, properties: { port_name: sql } } }
        - watch: { node: db, relationship: { properties: { port_name: api } } }

    # The proxy on each host forwards connections to the primary. It does not decrypt them.
    postgres:
      type: Port
      properties: { port: { $get_input: port }, open_to: { $get_input: open_to } }
    primary:
      type: Process
      properties:
        command: [haproxy, -W, -f, { $get_artifact: [SELF, config] }]
        restart: always
        reload_signal: USR2
      capabilities: { connectable: { directives: [internal, external] } }
      artifacts:
        config:
          type: RenderedFile
          file: haproxy.cfg.j2
          properties: { check: [haproxy, -c, -f, "%s"] }
      requirements:
        - package: haproxy_package
        - port: postgres
        - watch: { node: db, relationship: { type: TrustedWatch, properties: { port_name: api } } }
        - watch: { node: db, relationship: { properties: { port_name: sql } } }

    # Creates the database and the login roles, and sets their passwords at each start.
    logins:
      type: Process
      properties:
        command:
          - python3
          - { $get_artifact: [SELF, program] }
          - { $get_input: database }
          - { $get_artifact: [SELF, roles] }
        environment: { PGSERVICE: primary, PGSERVICEFILE: { $get_artifact: [SELF, service] } }
        secrets: { $get_input: logins }
      artifacts:
        program: { type: File, file: logins.py }
        roles: { type: RenderedFile, file: logins.txt.j2 }
        service: { type: RenderedFile, file: pg_service.conf.j2 }
      requirements:
        - package: psycopg_package
        - connection: { node: db, relationship: { type: TrustedConnections, properties: { port_name: sql } } }

    # An idle instance in which backups and `khutulun service exec` run as the superuser.
    dumps: { type: Directory, properties: { mode: "0700" } }
    tools:
      type: Process
      properties:
        command: [sleep, infinity]
        environment: &tools
          DUMPS_DIR: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
          DATABASE: { $get_input: database }
          PGSERVICE: primary
          PGSERVICEFILE: { $get_artifact: [SELF, service] }
      artifacts:
        service: { type: RenderedFile, file: pg_service.conf.j2 }
      requirements:
        - package: client_package
        - directory: dumps
        - connection: { node: db, relationship: { type: TrustedConnections, properties: { port_name: sql } } }
    restore:
      type: Process
      properties:
        command: [sh, { $get_artifact: [SELF, program] }]
        schedule: by-hand
        environment: *tools
      artifacts:
        program: { type: File, file: restore.sh }
        service: { type: RenderedFile, file: pg_service.conf.j2 }
      requirements:
        - package: client_package
        - directory: dumps
        - watch: { node: db, relationship: { type: TrustedWatch, properties: { port_name: sql } } }

  policies:
    - three: { type: Redundancy, targets: [etcd, db], properties: { min: 3, max: 3 } }
    - apart: { type: Scattering, targets: [etcd, db], properties: { mode: strict } }
    - members: { type: Colocation, targets: [etcd, db] }
    - with-dumps: { type: Colocation, targets: [tools, restore] }
    - data-hosts:
        type: Placement
        targets: [etcd, db, tools, restore]
        properties: { hosts: { $get_input: hosts } }
    - everywhere:
        type: Placement
        targets: [primary]
        properties: { each_host: true, host_local: true }
    - etcd-quorum:
        type: HealthCheck
        targets: [etcd]
        properties: { port: etcd_health, path: /health, timeout: 5 s, start: 10 m }
    - replication:
        type: HealthCheck
        targets: [db]
        properties:
          command: [python3, { $get_artifact: [db, member] }, check]
          timeout: 15 s
          start: 6 h # A new replica first copies the whole database.
    - logins-set:
        type: HealthCheck
        targets: [logins]
        properties: { command: [test, -e, /tmp/done], interval: 1 m, timeout: 10 s, start: 5 m }
    - backup:
        type: Backup
        targets: [dumps]
        properties:
          to: { $get_input: backup_to }
          password: { $get_input: backup_secret }
          schedule: { $get_input: backup_schedule }
          keep: { $get_input: backup_keep }
          node: tools
          before:
            - sh
            - -c
            - cd "$DUMPS_DIR" && pg_dump --format=custom --compress=0 --file=new.dump && mv new.dump database.dump
          check: [pg_restore, --file=/dev/null, "%s/database.dump"]
