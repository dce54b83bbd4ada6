tosca_definitions_version: tosca_2_0

description: >-
  PostgreSQL on three hosts, with synchronous replication, automatic failover, TLS and point-in-time recovery.
  Applications reach the primary through the node `primary`, on their own host.

imports:
  - profile: org.khutulun:1.1

data_types:
  SqlName:
    description: The name of a database or a role.
    derived_from: string
    validation: { $matches: [$value, "^[a-z][a-z0-9_]{0,47}$"] }
  ArchivePlace:
    description: A directory, s3:https://HOST/BUCKET/PREFIX, or nothing.
    derived_from: string
    validation: { $matches: [$value, '^(|(s3:https://[\w.:-]+)?(/[\w.@+=-]+)+/?)$'] }

dsl_definitions:
  # These three are 1 if the input is set, and otherwise 0.
  has_archive: &has_archive
    $difference: [1, { $length: [{ $intersection: [[{ $get_input: archive }], [""]] }] }]
  has_origin: &has_origin
    $difference: [1, { $length: [{ $intersection: [[{ $get_input: restore_from }], [""]] }] }]
  has_version: &has_version
    $difference: [1, { $length: [{ $intersection: [[{ $get_input: version }], [0]] }] }]
  config: &config { $get_artifact: [SELF, config] }
  command: &command [python3, { $get_artifact: [SELF, program] }]
  members: &members { node: db, relationship: { type: TrustedWatch, properties: { port_name: control } } }
  ready_members: &ready_members
    { node: db, relationship: { type: TrustedConnections, properties: { port_name: control } } }
  common: &common { type: File, file: common.py }
  config_file: &config_file { type: RenderedFile, file: config.json.j2 }
  job_files: &job_files { program: { type: File, file: admin.py }, common: *common, config: *config_file }

interface_types:
  Admin: { operations: { restore: {}, recover: {}, discard: {} } }

node_types:
  Monitor:
    derived_from: Process
    interfaces: { admin: { type: Admin } }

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
    databases:
      description: Further databases, each with the name of the secret with its password. A role of the same name owns each.
      type: map
      key_schema: SqlName
      entry_schema: string
      default: {}
    grants:
      description: Maps entries of `databases` or `logins` to the other namespaces that may connect to them.
      type: map
      entry_schema: { type: list, entry_schema: string }
      default: {}
    version:
      description: The major version of PostgreSQL. With 0, a new service takes the newest installed version, and keeps it.
      type: integer
      default: 0
    port:
      description: The port at which every host offers the primary.
      type: PortNumber
      default: 5432
    open_to:
      description: The clients that may reach that port, as for a Port. By default, its own host and its containers may.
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
    archive_options:
      description: Other repository options of pgBackRest, such as s3_region or storage_ca_file.
      type: map
      key_schema: SqlName
      entry_schema: { type: string, validation: { $matches: [$value, '^[^\n]+$'] } }
      default: {}
    archive:
      description: The place for physical backups and WAL. Either a directory that all hosts share, or s3:https://HOST/BUCKET/PREFIX.
      type: ArchivePlace
      default: ""
      validation:
        $or: # a bucket name without a dot, which pgBackRest before 2.58 requires
          - $not: [{ $matches: [$value, '^s3:https://[^/]+/[^/]*\.'] }]
          - $has_any_key: [{ $get_input: archive_options }, [s3_bucket, storage_verify_tls]]
    archive_group:
      description: The group that may write to the archive's directory.
      type: string
      default: backup
    archive_secrets:
      description: Maps secret options of the archive, such as s3_key, s3_key_secret and cipher_pass, to the names of secrets.
      type: map
      key_schema: SqlName
      entry_schema: string
      default: {}
      metadata: { khutulun.secret: false }
    archive_days:
      description: The number of days that a restore can go back.
      type: integer
      default: 14
      validation: { $greater_or_equal: [$value, 1] }
    archive_schedule:
      description: The time of the physical backups, as a systemd calendar expression.
      type: string
      default: "*-*-* 00:30"
    trial_schedule:
      description: The time of the trial restores from the archive.
      type: string
      default: Sun 04:30
    restore_from:
      description: The service in the archive whose data a new service starts with, as NAME or NAMESPACE.NAME.
      type: string
      default: ""
      validation: { $matches: [$value, '^(|\w[\w.-]*(/[\w-]+)?)$'] }
    restore_to:
      description: The time that restore_from returns to, such as 2027-01-31T14:59:00Z.
      type: string
      default: latest
    backup_to:
      description: The destination of the dumps, as for a Backup policy. The default is on the disk of one host, so change it for production.
      type: string
      default: /var/backups
    backup_secret:
      description: The name of the secret that encrypts the dumps, with restic or borg. By default, they are plain tar files.
      type: string
      required: false
      metadata: { khutulun.secret: false }
    backup_schedule:
      description: The time of the dumps, as a systemd calendar expression.
      type: string
      default: "*-*-* 01:30"
    backup_keep:
      description: The number of dumps to keep.
      type: integer
      default: 14

  node_templates:
    etcd_package:
      type: Package
      properties: { names: { debian: etcd-server, fedora: etcd }, start: false }
    postgres_package:
      type: Package
      properties:
        names:
          debian: { $token: [{ $concat: ["postgresql postgresql-", { $text: [{ $get_input: version }] }] }, " ", *has_version] }
          fedora: postgresql-server
        start: false
    pgbackrest_package:
      type: Package
      count: *has_archive
      properties: { names: { debian: pgbackrest, fedora: pgbackrest }, start: false }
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
        # etcd needs neither a signal nor a restart: it reads renewed certificates itself.
        reload_signal: HUP
        settings: { ExecReload: { $concat: ["python3 ", { $get_artifact: [SELF, start] }, " ", *config, " reload"] } }
        drain_timeout: 0 s # Patroni switches to another member by itself.
      artifacts:
        start: { type: File, file: start_etcd.py }
        common: *common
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
    control: { type: Port, properties: { open_to: [connections] } }
    db:
      type: Process
      properties:
        command: *command
        environment:
          DATA_DIR: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
          CONFIG_FILE: *config
          PATRONI_TEMPLATE: { $get_artifact: [SELF, patroni] }
          PATRONICTL_CONFIG_FILE: /tmp/patroni.yaml
          PGBACKREST_CONFIG: /tmp/pgbackrest.conf
          PGSERVICE: primary
          PGSERVICEFILE: { $get_artifact: [SELF, service] }
        secrets: { $get_input: archive_secrets }
        mesh: true
        restart: always
        reload_signal: HUP
        drain_timeout: 0 s # The proxies follow Patroni, not the list of replicas.
        stop_timeout: 2 m
        settings:
          # A checkpoint while the primary still serves shortens the pause during its shutdown.
          ExecStop: { $concat: ["-python3 ", { $get_artifact: [SELF, member] }, " checkpoint"] }
          # Only the supervisor gets SIGTERM. Patroni stops PostgreSQL, and then passes the leader lock to the synchronous standby.
          KillMode: mixed
          # systemd ignores a path that does not exist, such as that of an S3 archive.
          ReadWritePaths: { $token: [{ $concat: [",-/", { $get_input: archive }] }, ",", *has_archive] }
          SupplementaryGroups: { $token: [{ $concat: [",", { $get_input: archive_group }] }, ",", *has_archive] }
      artifacts:
        program: { type: File, file: supervisor.py }
        archive: { type: File, file: archive.py }
        archiver: { type: File, file: archiver.py }
        catch_up: { type: File, file: catch_up.py }
        epochs: { type: File, file: epochs.py }
        local: { type: File, file: local.py }
        member_actions: { type: File, file: member_actions.py }
        member_api: { type: File, file: member_api.py }
        patroni_process: { type: File, file: patroni_process.py }
        private_server: { type: File, file: private_server.py }
        restoring: { type: File, file: restoring.py }
        wal: { type: File, file: wal.py }
        common: *common
        member: { type: File, file: member.py }
        config: *config_file
        patroni: { type: RenderedFile, file: patroni.yaml.j2 }
        service: { type: RenderedFile, file: pg_service.conf.j2 }
      requirements:
        - package: postgres_package
        - package: patroni_package
        - package: patroni_etcd_package
        - package: { node: pgbackrest_package, count: *has_archive }
        - port: sql
        - port: api
        - port: control
        - directory: data
        - connection:
            node: etcd
            relationship: { type: TrustedConnections, properties: { port_name: etcd_client } }
        - watch: { node: db, relationship: { type: TrustedWatch, properties: { port_name: sql } } }
        - watch: { node: db, relationship: { properties: { port_name: api } } }
        - watch: { node: db, relationship: { properties: { port_name: control } } }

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

    logins:
      type: Process
      properties:
        command: *command
        environment: { CONFIG_FILE: *config, PGSERVICE: primary, PGSERVICEFILE: { $get_artifact: [SELF, service] } }
        secrets: { $get_input: logins }
        secret_values: { $get_input: databases }
      artifacts:
        program: { type: File, file: logins.py }
        common: *common
        config: { type: RenderedFile, file: logins.json.j2 }
        service: { type: RenderedFile, file: pg_service.conf.j2 }
      requirements:
        - package: psycopg_package
        - connection: { node: db, relationship: { type: TrustedConnections, properties: { port_name: sql } } }

    settings:
      type: Process
      properties: { command: *command, environment: { CONFIG_FILE: *config } }
      artifacts: { program: { type: File, file: settings.py }, common: *common, config: *config_file }
      requirements: [{ package: psycopg_package }, { connection: *ready_members }]

    # The monitor and the archive's jobs have no data, so they fail over. The workflows run on the monitor's host.
    metrics: { type: Port, properties: { open_to: [cluster], metrics: /metrics } }
    monitor:
      type: Monitor
      metadata: { khutulun.run_time_limit: 72h }
      properties: { command: *command, environment: { CONFIG_FILE: *config }, mesh: true, reload_signal: HUP, restart: always }
      artifacts: { program: { type: File, file: monitor.py }, common: *common, config: *config_file }
      requirements: [{ package: psycopg_package }, { port: metrics }, { watch: *members }]
      interfaces:
        admin:
          operations:
            restore:
              implementation: &admin
                primary: { type: Script, file: admin.py }
                dependencies: [{ type: File, file: common.py }]
              inputs: { ACTION: restore, CONFIG_FILE: *config }
            recover:
              implementation: *admin
              inputs: { ACTION: recover, CONFIG_FILE: *config }
            discard:
              implementation: *admin
              inputs: { ACTION: discard, CONFIG_FILE: *config }
    backup:
      type: Process
      count: *has_archive
      properties:
        command: *command
        environment: { ACTION: backup, CONFIG_FILE: *config }
        schedule: { $get_input: archive_schedule }
        retries: 2
      artifacts: *job_files
      requirements: [{ package: psycopg_package }, { watch: *members }]
    trial:
      type: Process
      count: *has_archive
      properties:
        command: *command
        environment: { ACTION: trial, CONFIG_FILE: *config }
        schedule: { $get_input: trial_schedule }
        retries: 2
      artifacts: *job_files
      requirements: [{ package: psycopg_package }, { watch: *members }]
    # Shows in the output of the deploy which backup the service was restored from.
    origin:
      type: Process
      count: *has_origin
      properties:
        command: *command
        environment: { ACTION: origin, CONFIG_FILE: *config }
        schedule: once
        retries: 2
      artifacts: *job_files
      requirements: [{ package: psycopg_package }, { connection: *ready_members }]

    # An idle instance in which dumps and `khutulun service exec` run as the superuser.
    dumps: { type: Directory, properties: { mode: "0700" } }
    tools:
      type: Process
      properties:
        command: [sleep, infinity]
        environment: &tools
          DUMPS_DIR: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
          DUMPS: { $get_artifact: [SELF, program] }
          DATABASE: { $get_input: database }
          PGSERVICE: primary
          PGSERVICEFILE: { $get_artifact: [SELF, service] }
      artifacts: &tool_files
        program: { type: File, file: dumps.py }
        common: *common
        service: { type: RenderedFile, file: pg_service.conf.j2 }
      requirements:
        - package: postgres_package # for the trial of a dump
        - package: psycopg_package
        - package: client_package
        - directory: dumps
        - connection: { node: db, relationship: { type: TrustedConnections, properties: { port_name: sql } } }
    restore:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }, load]
        schedule: by-hand
        environment: *tools
      artifacts: *tool_files
      requirements:
        - package: client_package
        - directory: dumps
        - watch: { node: db, relationship: { type: TrustedWatch, properties: { port_name: sql } } }

  workflows:
    restore:
      description: Returns all databases to a point in time.
      inputs: { to: { type: string }, confirm: { type: boolean, default: false } }
      steps:
        restore:
          target: monitor
          activities:
            - call_operation: { operation: admin.restore, inputs: { TO: { $get_input: to }, CONFIRM: { $get_input: confirm } } }
    recover:
      description: Rebuilds the service from its only remaining member.
      inputs: { confirm: { type: boolean, default: false } }
      steps:
        recover:
          target: monitor
          activities:
            - call_operation: { operation: admin.recover, inputs: { CONFIRM: { $get_input: confirm } } }
    discard:
      description: Deletes the data that a restore or a recovery has set aside.
      inputs: { confirm: { type: boolean, default: false } }
      steps:
        discard:
          target: monitor
          activities:
            - call_operation: { operation: admin.discard, inputs: { CONFIRM: { $get_input: confirm } } }

  policies:
    - copies: { type: Replication, targets: [data], properties: { quorum: 2, recovery: recover } }
    - offered-databases:
        type: Offer
        targets: [primary]
        properties:
          url: "postgresql://{name}:{password}@{endpoint}/{name}?sslmode=require"
          passwords: { $get_input: databases }
          grants: { $get_input: grants }
          created_by: logins
    - offered-logins:
        type: Offer
        targets: [primary]
        properties:
          url: { $concat: ["postgresql://{name}:{password}@{endpoint}/", { $get_input: database }, "?sslmode=require"] }
          passwords: { $get_input: logins }
          grants: { $get_input: grants }
          created_by: logins
    - no-archive:
        type: Warning
        properties:
          when: { $equal: [*has_archive, 0] }
          what:
            $concat:
              - "A restore loses all changes since the last dump: up to a day by default (schedule: "
              - { $get_input: backup_schedule }
              - )
          fix: Set the input archive. A restore then returns to any second, and a disaster loses about a minute
    - three: { type: Redundancy, targets: [etcd, db], properties: { min: 3, max: 3 } }
    - apart: { type: Scattering, targets: [etcd, db], properties: { mode: strict } }
    - members: { type: Colocation, targets: [etcd, db] }
    - with-dumps: { type: Colocation, targets: [tools, restore] }
    - data-hosts:
        type: Placement
        targets: [etcd, db, tools, restore, settings, monitor, backup, trial, origin]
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
    - settings-applied:
        type: HealthCheck
        targets: [settings]
        properties: { command: [test, -e, /tmp/done], interval: 1 m, timeout: 10 s, start: 24 h } # with the first backup
    - no-faults:
        type: HealthCheck
        targets: [monitor]
        properties: { command: [sh, -c, "! grep -s . /tmp/faults"], timeout: 10 s, start: 24 h }
    - backup:
        type: Backup
        targets: [dumps]
        properties:
          to: { $get_input: backup_to }
          password: { $get_input: backup_secret }
          schedule: { $get_input: backup_schedule }
          keep: { $get_input: backup_keep }
          node: tools
          before: [python3, { $get_artifact: [tools, program] }, write]
          check: [python3, -B, { $get_artifact: [tools, program] }, trial, "%s"]
