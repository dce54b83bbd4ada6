tosca_definitions_version: tosca_2_0

description: Policies for replica counts, placement, health checks, updates and backups.

metadata:
  khutulun.added: [ Backup, Backup.keep_daily, Backup.keep_monthly, Backup.keep_weekly, Backup.pause, HealthCheck.inside, HealthCheck.restart_after, Placement.each_host, Placement.host_local, Reaction, Update.min_uptime, Update.order ]

imports:
- data.yaml

policy_types:

  Redundancy:
    description: Sets the number of instances of each target.
    properties:
      min:
        description: The minimum number of instances that the service needs.
        type: integer
        default: 1
        validation: { $greater_or_equal: [ $value, 0 ] }
      max:
        description: The desired number of instances. Defaults to `min`. It can be 0 if `min` is 0.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 0 ] }

  Colocation:
    description: Places the targets' instances with the same index on the same host.
    properties:
      mode: &strict
        description: If the constraint cannot be met, `strict` rejects the plan, and `preferred` ignores the constraint.
        type: string
        default: strict
        validation: { $valid_values: [ $value, [ strict, preferred ] ] }

  Separation:
    description: Places instances of different targets on different hosts. With one target, separates all its instances.
    properties:
      mode: *strict

  Scattering:
    description: Places the instances of each target on different hosts.
    properties:
      mode:
        description: If the constraint cannot be met, `strict` rejects the plan, and `preferred` ignores the constraint.
        type: string
        default: preferred
        validation: { $valid_values: [ $value, [ strict, preferred ] ] }

  Distribution:
    description: Spreads instances over the values of a host label, evenly or by ratio.
    properties:
      label:
        description: The host label over which instances are spread.
        type: string
      ratio:
        description: The share of instances for each label value. If empty, instances are spread evenly.
        type: map
        entry_schema: float
        default: {}
      mode:
        description: If the constraint cannot be met, `strict` rejects the plan, and `preferred` ignores the constraint.
        type: string
        default: preferred
        validation: { $valid_values: [ $value, [ strict, preferred ] ] }

  Placement:
    description: Restricts the hosts on which the targets may run.
    properties:
      hosts:
        description: The names of the allowed hosts. If empty, any host is allowed.
        type: list
        entry_schema: string
        default: []
      labels:
        description: The allowed values for each host label. `*` allows any value.
        type: map
        entry_schema:
          type: list
          entry_schema: string
        default: {}
      count:
        description: The maximum number of different hosts.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }
      ratio:
        description: The maximum fraction of the matching hosts. At least one host is always allowed.
        type: float
        required: false
        validation:
          $and:
          - { $greater_than: [ $value, 0.0 ] }
          - { $less_or_equal: [ $value, 1.0 ] }
      each_host:
        description: Whether to run one instance on every matching host, including hosts that join later.
        type: boolean
        required: false
      host_local:
        description: >-
          With `each_host`, whether each instance serves only its own host, as a local proxy does. A connection from
          another service then leads to the instance on the client's host, and a drained host keeps its instance until
          those clients have left.
        type: boolean
        required: false

  Delegation:
    description: Selects the plugin that implements the targets, instead of the default plugin for their type.
    properties:
      plugin:
        description: The plugin's name, as `khutulun plugin list` shows it.
        type: string

  HealthCheck:
    description: >-
      Checks whether a target is ready and stays healthy, with a TCP connection, an HTTP request, or a command that must
      exit with 0.
    properties:
      port:
        description: >-
          The name of a Port node that the target reserves, or a port number in quotes. Defaults to the target's only
          port.
        type: string
        required: false
      path:
        description: The path for an HTTP request to the port. A status below 400 counts as healthy.
        type: string
        required: false
      url:
        description: A URL to request instead of the port.
        type: string
        required: false
      command:
        description: >-
          A command to run instead, as a list of arguments, with the target's user, environment and working directory.
        type: list
        entry_schema: string
        required: false
      inside:
        description: Whether the command runs inside the target, such as a container.
        type: boolean
        required: false
      interval:
        description: The time between two checks.
        type: Duration
        default: 10 s
      timeout:
        description: The timeout of one check.
        type: Duration
        default: 2 s
      start:
        description: How long a target may take to become ready for the first time.
        type: Duration
        default: 60 s
      restart_after:
        description: >-
          Restarts a target after this many consecutive failed checks, with backoff if restarts do not help. If omitted,
          an unhealthy target keeps running.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }

  Update:
    description: Configures rolling updates of the targets, and the reaction to an instance that fails during an update.
    properties:
      order:
        description: >-
          With `start-first`, an additional replica of the new version must pass its health check and `min_uptime` before
          any old replica stops. With `stop-first`, each replica restarts in place. Defaults to `start-first` for a
          workload that has sites and a health check but no data, and to `stop-first` otherwise.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ start-first, stop-first ] ] }
      parallel:
        description: >-
          How many instances are updated at once. An update never reduces the ready instances below the `min` of the
          target's Redundancy. If a target has no more than `min` instances, they are updated one at a time.
        type: integer
        default: 1
        validation: { $greater_or_equal: [ $value, 1 ] }
      pause:
        description: The pause between one instance becoming ready and the update of the next instance.
        type: Duration
        default: 0 s
      min_uptime:
        description: >-
          How long an updated instance must run without exiting before the update continues. An earlier exit triggers a
          rollback.
        type: Duration
        default: 3 s
      rollback:
        description: Whether the service is rolled back if an instance fails or is not ready in time.
        type: boolean
        default: true

  Restart:
    description: >-
      Sets when the targets restart after they exit, and overrides their own restart properties. Targets are Workloads,
      such as a Process.
    properties:
      when:
        description: Overrides the target's property `restart`.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ always, on-failure, "no" ] ] }
      delay:
        description: Overrides the target's property `restart_delay`.
        type: Duration
        required: false
      limit:
        description: >-
          The maximum number of starts, including the first, in the period `within`. After that, the target stays failed
          until you deploy or restart it. Unlimited by default.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }
      within:
        description: The period in which starts are counted for `limit`.
        type: Duration
        default: 5 m
        validation: { $greater_or_equal: [ $value, 1 s ] }

  Reaction:
    description: >-
      Holds triggers, which run operations or workflows on events of a target's instances. The events are
      `standard.ready`, `standard.failed` and `standard.changed`.

  Isolation:
    description: >-
      Sets the behavior of the targets while their host cannot reach shared storage. Targets are Workloads, such as a
      Process. An exclusive workload is always stopped.
    properties:
      on_isolation:
        description: >-
          With `keep`, the targets keep running. With `stop`, they stop within a minute, and start again when shared
          storage is reachable. After a boot, they then also wait until the agent has reached shared storage.
        type: string
        default: keep
        validation: { $valid_values: [ $value, [ keep, stop ] ] }

  Backup:
    description: >-
      Backs up the data of Directories or machines, from the host that holds the data. Programs that use the data are
      stopped during the backup, unless `before` or `pause` is set. One host backs up a shared volume.
    properties:
      to:
        description: >-
          The backup destination. This can be an existing folder on every host, such as a NAS mount; a restic
          repository, such as sftp:backup@nas:/srv/restic or s3:https://HOST/BUCKET; or a borg repository, such as
          ssh://backup@nas/srv/borg.
        type: string
      schedule:
        description: >-
          A systemd calendar expression (systemd.time(7)), or `by-hand` to back up only on `khutulun data backup`.
        type: string
        default: "*-*-* 01:30"
      keep:
        description: How many backups of each directory are kept. Older backups are deleted after a new backup succeeds.
        type: integer
        default: 7
        validation: { $and: [ { $greater_or_equal: [ $value, 1 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      keep_daily:
        description: In addition to `keep`, keeps the newest backup of each of this many days. Only days that have a backup count.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      keep_weekly:
        description: Like `keep_daily`, but for weeks. A week starts on Monday.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      keep_monthly:
        description: Like `keep_daily`, but for months.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      tool:
        description: >-
          The backup tool. Defaults to the tool of the existing repository. A new repository with a `password` uses
          restic, or borg if restic is not installed. Otherwise tar is used.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ restic, borg, tar ] ] }
      password:
        description: >-
          The name of the secret with the encryption password for restic or borg. Keep a copy outside the cluster.
        type: string
        required: false
      environment:
        description: Environment variables for restic or borg, such as AWS_ACCESS_KEY_ID or BORG_RSH.
        type: map
        entry_schema: string
        default: {}
      secret_values:
        description: Secret environment variables for restic or borg. Maps each variable name to a secret name.
        type: map
        entry_schema: string
        default: {}
      before:
        description: >-
          A command that makes the files consistent, such as a database dump into the directory. It runs as with
          `khutulun service exec`. If it fails, no backup is made.
        type: list
        entry_schema: string
        required: false
      after:
        description: >-
          A command that runs like `before`, after the files have been read. It also runs if the backup or `before`
          failed.
        type: list
        entry_schema: string
        required: false
      node:
        description: The node in which `before` and `after` run. Defaults to the first node that uses the directory.
        type: string
        required: false
      stop:
        description: >-
          Whether programs that use the directory are stopped during the backup. Defaults to true unless `before` is
          set.
        type: boolean
        required: false
      pause:
        description: >-
          Instead of stopping the programs, freezes them while the directories are copied on the host, and backs up the
          copy. The backup is like the files after a power cut. If a pause is impossible, the programs are stopped.
          Not for shared volumes.
        type: boolean
        required: false
      check:
        description: >-
          A command that validates a test restore. It runs on the host, in the restored folder. %s is that folder's
          path.
        type: list
        entry_schema: string
        required: false
