tosca_definitions_version: tosca_2_0

description: What runs, and what it needs on its host.

metadata:
  khutulun.added: [ Workload, Workload.fronts, Workload.memory_limit, Workload.cpu_limit, Workload.secret_values, Workload.enter, Workload.leave, Workload.watch, Workload.drain_timeout, Workload.trusted, Workload.certificate, Workload.schedule, Workload.retries, Workload.retry_delay, Workload.time_limit, Process.environment_files, Process.settings, Process.reload_signal, Process.replaces, Process.inside, Process.mesh, Process.outputs, Process.package, Process.standard, Package, RenderedFile, Software, Directory.source, Directory.filesystem, Directory.options, Directory.content, Port.open_to, Port.metrics, Unit ]

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- mesh.yaml
- operations.yaml
- certificates.yaml

artifact_types:

  File:
    description: A file that comes with the template.

  Script:
    description: A file that is run, with its executable bit set.
    derived_from: File

  RenderedFile:
    description: >-
      A Jinja file. Its host has what that gives there, under its name without .j2. What a file may name is what the node's relationships
      lead to. When that changes, the file is rendered again, and the node restarts unless it has a `reload_signal`.
    derived_from: File
    properties:
      check:
        description: >-
          A command that has to accept the new file before it replaces the old one, such as [ haproxy, -c, -f, "%s" ]; %s is the new file.
        type: list
        entry_schema: string
        required: false
      mode:
        description: Permission bits, as chmod takes them.
        type: string
        default: "0644"
        validation: { $matches: [ $value, "^[0-7]{3,4}$" ] }

node_types:

  Process:
    description: >-
      A bare process on a host: under systemd a unit of its own, as an administrator would have written it; on a host
      without systemd a child that the agent supervises.
    derived_from: Workload
    properties:
      command:
        description: >-
          What to run, word by word. Nothing is expanded: no shell reads it. The first word is a name in PATH or an
          absolute path; $get_artifact gives the path of a file that came with the template.
        type: list
        entry_schema: string
        validation: { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }
      environment:
        description: Variables for the process.
        type: map
        entry_schema: string
        default: {}
      secrets:
        description: >-
          Secrets that the process reads: the name of a variable to the name of a secret of the service's namespace
          (khutulun secret set). The variable has the path of a file with the value, which the process alone can read.
      working_directory:
        description: Where the process starts; an absolute path.
        type: string
        required: false
      user:
        description: Whose rights the process has, and the one to its ports below 1024; the agent's own where left out.
        type: string
        required: false
      group:
        type: string
        required: false
      environment_files:
        description: >-
          Files with variables, a NAME=VALUE on each line; names of artifacts, or absolute paths on the host. They win over
          `environment`.
        type: list
        entry_schema: string
        required: false
      settings:
        description: >-
          Further lines for the [Service] section of its unit, such as PrivateTmp: "true" (systemd.exec(5)). What other properties
          say is refused here.
        type: map
        entry_schema: string
        required: false
      reload_signal:
        description: >-
          The signal upon which it reads its rendered files again, such as USR2 for haproxy in master mode and HUP for nginx. Without one,
          and on hosts without systemd, it is restarted when they change.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ HUP, USR1, USR2 ] ] }
      replaces:
        description: >-
          A service of the host whose place it takes, such as nginx. Before the first start on a host that is stopped and disabled there,
          once. Its files stay, so that it can be started again.
        type: string
        required: false
      mesh:
        description: >-
          Whether it may ask what its requirements lead to, and change inputs of its service that a Control policy names. The variable
          KHUTULUN_MESH has the path of a Unix socket for that, which the process alone can open. What it runs in, if anything, needs this
          property too.
        type: boolean
        required: false
    attributes:
      outputs:
        description: What its operations have given, by name.
        type: map
        entry_schema: string
    interfaces:
      standard:
        description: >-
          Scripts around the program: `create`, `configure` and `start` run on its host before it starts, `stop` and `delete` after it has
          stopped.
        type: Lifecycle.Standard
    requirements:
    - inside:
        description: >-
          What it runs in, such as a container. `environment` and `working_directory` are meant in there; what it runs in has the
          user, the secrets and the limits, and is exclusive for it. A program that ignores SIGTERM runs on in there until that one
          stops.
        capability: Enterable
        relationship: Inside
        count_range: [ 0, 1 ]
    - package:
        description: Packages of the distribution that it needs.
        capability: Usable
        node: Package
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]

  Unit:
    description: >-
      A service that its host has already, from a package or set up by hand: a systemd unit, or a podman container that was started by
      hand. It runs on as it is, also when the Khutulun service is deleted. Its own unit says how it starts and ends.
    derived_from: Workload
    properties:
      unit:
        description: >-
          Its unit, such as nginx.service. Khutulun starts and stops it and changes none of its files; limits are a drop-in. Refused are
          what the host itself needs, Type=oneshot, and units that a socket starts.
        type: string
        required: false
      container:
        description: >-
          In place of `unit`, the name of a podman container that runs. It gets a unit, without a restart. That goes with the service, and
          the container stays.
        type: string
        required: false

  Port:
    description: >-
      A port on a host, reserved for one instance. Without `port` a free one between `from` and `to` is chosen and kept.
    metadata:
      khutulun.follows: instance
    properties:
      port:
        description: Exactly this port. As an attribute, the port that was reserved.
        type: PortNumber
        required: false
      from:
        type: PortNumber
        default: 20000
      to:
        type: PortNumber
        default: 29999
      protocol:
        type: string
        default: tcp
        validation: { $valid_values: [ $value, [ tcp, udp ] ] }
      open_to:
        description: >-
          Who may connect to it: `all`, `cluster` (its hosts and their containers), `connections` (the hosts whose programs have a
          connection to the node that reserves it), addresses and subnets. Everybody else is refused, except for the host itself. Where
          left out, the host's own firewall decides.
        type: list
        entry_schema:
          type: string
          validation:
            $or:
            - { $valid_values: [ $value, [ all, cluster, connections ] ] }
            - { $matches: [ $value, "^[0-9a-fA-F:.]*[:.][0-9a-fA-F:.]*(/[0-9]+)?$" ] }
        required: false
      metrics:
        description: >-
          The path at which Prometheus finds metrics on this port, such as /metrics. Its list of targets then has the port, wherever it is.
        type: string
        validation: { $matches: [ $value, "^/[^?#]*$" ] }
        required: false
    attributes:
      address:
        description: The address of the host, under which others reach it.
        type: string
    capabilities:
      reservable: Reservable

  Directory:
    description: A directory on each host on which a node that uses it runs.
    metadata:
      khutulun.follows: host
    properties:
      path:
        description: An absolute path; one below the agent's data directory where left out. As an attribute, where it is.
        type: string
        required: false
      mode:
        description: Permission bits, as chmod takes them.
        type: string
        default: "0755"
        validation: { $matches: [ $value, "^[0-7]{3,4}$" ] }
      owner:
        description: Its user, or user:group; the agent's own where left out.
        type: string
        required: false
      source:
        description: >-
          What is mounted there, such as nas:/export/web or /dev/sdb1. What is mounted there already is used as it is. Nothing in it
          is deleted with the service.
        type: string
        required: false
      filesystem:
        description: The type of the file system that is mounted, as mount takes it; nfs where left out, except in derived types.
        type: string
        required: false
      options:
        description: Options of the mount, as mount takes them. If they change, the nodes that use the directory restart.
        type: string
        required: false
      content:
        description: >-
          What becomes of what is in it when its nodes leave a host. `data`, which is meant where nothing is said: it is set
          aside there, and can be restored. `scratch`: it is deleted. `shared`: it is left, as every host has the same there.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ data, scratch, shared ] ] }
      keep:
        description: Whether it stays, with what is in it, when the service is deleted.
        type: boolean
        default: false
    capabilities:
      usable: Usable

  Package:
    description: >-
      A package of the distribution, installed with apt or dnf on each host on which a node that uses it runs. Files that are
      artifacts (*.deb, *.rpm) are installed without a source of packages. One that was there before stays as it is. One that was
      installed is marked, when no service uses it any more, so that the next "autoremove" takes it.
    metadata:
      khutulun.follows: host
      khutulun.content: none
    properties:
      names:
        description: >-
          What it is called, by the ID of os-release such as debian or fedora. A distribution without a name of its own takes that of
          one that it is like.
        type: map
        entry_schema: string
        validation: { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }
    attributes:
      version:
        description: The version that is installed.
        type: string
    capabilities:
      usable: Usable

  Software:
    description: >-
      What scripts set up, and take away again when the node goes: the tables of a database, a program from a vendor's installer. The
      scripts run with the rights of the agent. For a program that is to run on, use a Process.
    attributes:
      outputs:
        description: What the operations have given, by name.
        type: map
        entry_schema: string
      host:
        description: The name of the host that it is on.
        type: string
      address:
        description: The address of that host.
        type: string
    capabilities:
      feature: Feature
    interfaces:
      standard:
        type: Lifecycle.Standard
    requirements:
    - package:
        description: Packages of the distribution that its scripts need.
        capability: Usable
        node: Package
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]
    - connection:
        description: Who its scripts talk to.
        capability: Connectable
        relationship: Connection
        count_range: [ 0, UNBOUNDED ]
    - dependency:
        description: What is ready before its scripts run.
        capability: Feature
        relationship: Dependency
        count_range: [ 0, UNBOUNDED ]

  Workload:
    description: >-
      What everything that runs has in common. Templates use a type that is derived from it, such as Process.
    properties:
      secrets:
        description: >-
          Secrets that it reads: the name of a variable to the name of a secret of the service's namespace
          (khutulun secret set). The variable has the path of a file with the value.
        type: map
        entry_schema: string
        required: false
      secret_values:
        description: >-
          As `secrets`, but the variable has the value itself: for programs that cannot read it from a file. Who can inspect
          the process sees it, and so do the programs that it starts.
        type: map
        entry_schema: string
        required: false
      restart:
        description: When to start it again after it has ended.
        type: string
        default: on-failure
        validation: { $valid_values: [ $value, [ always, on-failure, "no" ] ] }
      restart_delay:
        description: How long to wait before that; twice as long after each further failure, up to a minute.
        type: Duration
        default: 1 s
      stop_timeout:
        description: How long it may take to end before it is killed.
        type: Duration
        default: 10 s
      drain_timeout:
        description: >-
          How long it may run on before it is stopped or restarted, while others that send work to all copies are led elsewhere and
          open connections end; 10 s where left out. If nothing sends work to it, it stops at once.
        type: Duration
        required: false
      schedule:
        description: >-
          Makes it a job, a program that is to end. When it runs: `once`, at each new version of it; `by-hand`, when
          `khutulun job run` asks for it; or at times as systemd has them, such as `*-*-* 02:30 Europe/Berlin` (systemd.time(7)).
          What depends on a job that runs `once` starts after it has ended with exit code 0.
        type: string
        required: false
        validation: { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }
      retries:
        description: How often a job is tried again in the same run, after an exit code other than 0; not at all where left out.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 1000 ] } ] }
      retry_delay:
        description: How long to wait before that; 10 s where left out.
        type: Duration
        required: false
      time_limit:
        description: How long a run of a job may take with all its retries, before it is ended and has failed; for ever where left out.
        type: Duration
        required: false
        validation: { $greater_than: [ $value, 0 s ] }
      exclusive:
        description: >-
          Whether it must never run twice. It does not start with its host, stops when its host cannot write its heartbeat for a
          minute, and is taken over by another host only after that.
        type: boolean
        default: false
      memory:
        description: How much memory the placer sets aside for it on a host.
        type: Size
        required: false
      cpus:
        description: How many processors the placer sets aside for it on a host.
        type: float
        required: false
      memory_limit:
        description: >-
          It never gets more memory than this: it is killed where it needs more. The placer sets no more aside for it either.
        type: Size
        required: false
        validation: { $greater_than: [ $value, 0 B ] }
      cpu_limit:
        description: It never gets more processors than this. The placer sets no more aside for it either.
        type: float
        required: false
        validation: { $greater_than: [ $value, 0.0 ] }
      fronts:
        description: >-
          Programs outside its unit that listen on its ports for it while it runs, as `ss -lntup` names them: docker-proxy, for
          a command such as `docker run`.
        type: list
        entry_schema: string
        required: false
    attributes:
      pid:
        type: integer
      unit:
        description: The name of its unit.
        type: string
      host:
        description: The name of the host it runs on.
        type: string
      address:
        description: The address of that host.
        type: string
      trusted:
        description: Paths of the files for those that connect to it by Trusted.
        type: TrustedFiles
      enter:
        description: What comes before a command that is to run inside it, word by word.
        type: list
        entry_schema: string
      leave:
        description: The command that ends what a stopped unit has left running inside it, word by word.
        type: list
        entry_schema: string
    capabilities:
      feature: Feature
      connectable: Connectable
    requirements:
    - port:
        description: Ports that it listens on.
        capability: Reservable
        node: Port
        relationship: Reserves
        count_range: [ 0, UNBOUNDED ]
    - directory:
        description: Directories that it uses.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]
    - connection:
        description: Who it talks to.
        capability: Connectable
        relationship: Connection
        count_range: [ 0, UNBOUNDED ]
    - watch:
        description: Whose copies it knows, without waiting for them; it may be its own node.
        capability: Feature
        relationship: Watch
        count_range: [ 0, UNBOUNDED ]
    - dependency:
        description: What is ready before it starts.
        capability: Feature
        relationship: Dependency
        count_range: [ 0, UNBOUNDED ]
    - certificate:
        description: Certificates that it shows to its clients.
        capability: Presentable
        node: Certificate
        relationship: Presents
        count_range: [ 0, UNBOUNDED ]
