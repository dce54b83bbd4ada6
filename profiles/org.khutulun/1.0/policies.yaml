tosca_definitions_version: tosca_2_0

description: How many, where, and when they count as ready.

metadata:
  khutulun.added: [ Backup, HealthCheck.inside, HealthCheck.restart_after, Placement.each_host, Reaction, Update.min_uptime ]

imports:
- data.yaml

policy_types:

  Redundancy:
    description: How many instances of each target there are.
    properties:
      min:
        description: Fewer than these are not a service.
        type: integer
        default: 1
        validation: { $greater_or_equal: [ $value, 0 ] }
      max:
        description: How many are wanted; as many as min where left out.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }

  Colocation:
    description: Instances of the targets with the same index are on the same host.
    properties:
      mode: &strict
        description: A strict wish that cannot be met refuses the plan; a preferred one gives way.
        type: string
        default: strict
        validation: { $valid_values: [ $value, [ strict, preferred ] ] }

  Separation:
    description: Instances of different targets are on different hosts; of one target alone, all of its instances.
    properties:
      mode: *strict

  Scattering:
    description: Instances of the same target are on different hosts.
    properties:
      mode:
        description: A strict wish that cannot be met refuses the plan; a preferred one gives way.
        type: string
        default: preferred
        validation: { $valid_values: [ $value, [ strict, preferred ] ] }

  Distribution:
    description: Instances are spread over the values of a host label, evenly or by ratio.
    properties:
      label:
        description: Which label of the hosts.
        type: string
      ratio:
        description: The share of each of the label's values; even where empty.
        type: map
        entry_schema: float
        default: {}
      mode:
        type: string
        default: preferred
        validation: { $valid_values: [ $value, [ strict, preferred ] ] }

  Placement:
    description: Which hosts may run the targets.
    properties:
      hosts:
        description: Names of hosts; any where empty.
        type: list
        entry_schema: string
        default: []
      labels:
        description: For each label the values that a host may have; `*` for any.
        type: map
        entry_schema:
          type: list
          entry_schema: string
        default: {}
      count:
        description: At most so many different hosts.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }
      ratio:
        description: At most this part of the hosts that match, but at least one.
        type: float
        required: false
        validation:
          $and:
          - { $greater_than: [ $value, 0.0 ] }
          - { $less_or_equal: [ $value, 1.0 ] }
      each_host:
        description: One instance on each host that matches, also on those that join later.
        type: boolean
        required: false

  Delegation:
    description: Which plugin realises the targets, in place of the one that their type would choose.
    properties:
      plugin:
        type: string

  HealthCheck:
    description: >-
      When a target counts as ready, and as well afterwards: a connection to a port, an answer to an HTTP request, or a
      command that ends with 0.
    properties:
      port:
        description: >-
          A Port node that the target reserves, by name, or a number in quotes; the target's only one where left out.
        type: string
        required: false
      path:
        description: Ask for this path by HTTP on the port; an answer below 400 is well.
        type: string
        required: false
      url:
        description: Ask for this URL instead.
        type: string
        required: false
      command:
        description: Run this instead, word by word, with the user, the environment and the directory of the target.
        type: list
        entry_schema: string
        required: false
      inside:
        description: Whether the command runs inside the target, such as a container.
        type: boolean
        required: false
      interval:
        type: Duration
        default: 10 s
      timeout:
        description: How long one check may take.
        type: Duration
        default: 2 s
      start:
        description: How long a target may take until it is ready for the first time.
        type: Duration
        default: 60 s
      restart_after:
        description: >-
          Restart a target whose check fails so often in a row, later and later where that does not help. It runs on where
          this is left out.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }

  Update:
    description: >-
      How instances of the targets change while the others go on serving, and what happens where one of them fails.
    properties:
      parallel:
        description: >-
          How many change at a time. There are never fewer ready than the min of the target's Redundancy because of it,
          but for a target that has no more than its min: of that one changes at a time.
        type: integer
        default: 1
        validation: { $greater_or_equal: [ $value, 1 ] }
      pause:
        description: How long to wait between one that is ready and the next.
        type: Duration
        default: 0 s
      min_uptime:
        description: >-
          How long an instance that was changed has to run without an end before it counts as changed: the next one waits
          for that, and an end before it is a reason to take the change back.
        type: Duration
        default: 3 s
      rollback:
        description: Whether the service becomes again what it was where an instance fails or is not ready in time.
        type: boolean
        default: true

  Restart:
    description: >-
      When targets are started again after they have ended, in place of what their own properties say. Targets are
      Workloads, such as a Process.
    properties:
      when:
        description: As property `restart` of a target, which holds where this is left out.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ always, on-failure, "no" ] ] }
      delay:
        description: As property `restart_delay` of a target, which holds where this is left out.
        type: Duration
        required: false
      limit:
        description: >-
          At most so many starts within `within`, the first one included. After that a target stays failed until it is
          deployed or restarted by hand; as many as it takes where left out.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }
      within:
        type: Duration
        default: 5 m
        validation: { $greater_or_equal: [ $value, 1 s ] }

  Reaction:
    description: >-
      Does nothing but what its triggers say: they run operations or workflows when something happens to an instance of a target. The
      events are `standard.ready`, `standard.failed` and `standard.changed`.

  Isolation:
    description: >-
      What becomes of targets while their host cannot reach the shared state. Targets are Workloads, such as a Process; an
      exclusive one is always stopped.
    properties:
      on_isolation:
        description: >-
          They run on (keep), or are stopped within a minute and started again once the state answers (stop). Those that
          are stopped do not start with their host either, but once its agent has reached the state.
        type: string
        default: keep
        validation: { $valid_values: [ $value, [ keep, stop ] ] }

  Backup:
    description: >-
      Backs up the data of its targets, which are Directories or machines, from the host that has it. Their programs are stopped while it is read,
      unless there is a command `before`.
    properties:
      to:
        description: >-
          A folder that every host has, such as a mount of a NAS; it is not created. Or a repository of restic, such as
          sftp:backup@nas:/srv/restic or s3:https://HOST/BUCKET; or one of borg, such as ssh://backup@nas/srv/borg.
        type: string
      schedule:
        description: When, as systemd has times (systemd.time(7)); or `by-hand`, when `khutulun data backup` asks for it.
        type: string
        default: "*-*-* 01:30"
      keep:
        description: How many backups of each directory are kept. Older ones are deleted after a new one has succeeded.
        type: integer
        default: 7
        validation: { $and: [ { $greater_or_equal: [ $value, 1 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      keep_daily:
        description: In addition to `keep`, keeps the newest backup of each of this many days. Only days that have a backup count.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      keep_weekly:
        description: The same for weeks, which start on Monday.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      keep_monthly:
        description: The same for months.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 10000 ] } ] }
      tool:
        description: >-
          Where left out: the tool of the repository that is there. For a new one with a `password` restic, or borg on a host without
          restic; else tar.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ restic, borg, tar ] ] }
      password:
        description: The name of a secret by which restic or borg encrypts. Keep a copy outside the cluster.
        type: string
        required: false
      environment:
        description: Variables for restic or borg, such as AWS_ACCESS_KEY_ID or BORG_RSH.
        type: map
        entry_schema: string
        default: {}
      secret_values:
        description: "Variables for them whose values are secrets: the name of a variable to the name of a secret."
        type: map
        entry_schema: string
        default: {}
      before:
        description: >-
          A command that makes the files consistent, such as a dump into the directory. It runs as by `khutulun service exec`. If it
          fails, no backup is made.
        type: list
        entry_schema: string
        required: false
      after:
        description: A command that runs in the same way once the files are read, also if that or `before` has failed.
        type: list
        entry_schema: string
        required: false
      node:
        description: The node in which these commands run; the first one that uses the directory where left out.
        type: string
        required: false
      stop:
        description: Whether programs that use the directory are stopped while it is read; where left out, only without `before`.
        type: boolean
        required: false
      check:
        description: >-
          A command that has to accept a trial restore. It runs on the host, in the restored folder; %s is the path of that.
        type: list
        entry_schema: string
        required: false
