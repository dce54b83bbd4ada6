tosca_definitions_version: tosca_2_0

description: Workloads and the host resources that they need.

metadata:
  khutulun.added: [ Workload, Workload.fronts, Workload.memory_limit, Workload.cpu_limit, Workload.secret_values, Workload.enter, Workload.leave, Workload.watch, Workload.drain_timeout, Workload.trusted, Workload.certificate, Workload.schedule, Workload.retries, Workload.retry_delay, Workload.time_limit, Process.environment_files, Process.settings, Process.reload_signal, Process.replaces, Process.inside, Process.mesh, Process.outputs, Process.package, Process.standard, Package, Package.start, RenderedFile, Software, Directory.source, Directory.filesystem, Directory.options, Directory.content, Port.forward_to_container, Port.open_to, Port.metrics, Port.sites, Port.site_settings, Unit ]

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- mesh.yaml
- sites.yaml
- operations.yaml
- certificates.yaml

artifact_types:

  File:
    description: A file that comes with the template.

  Script:
    description: An executable file.
    derived_from: File

  RenderedFile:
    description: >-
      A Jinja template. The host gets the rendered file, named without .j2. The template can refer to the targets of the
      node's relationships. When those change, the file is rendered again, and the node restarts unless it has a
      `reload_signal`.
    derived_from: File
    properties:
      check:
        description: >-
          A command that validates the new file before it replaces the old file, such as [ haproxy, -c, -f, "%s" ]. %s
          is the new file's path.
        type: list
        entry_schema: string
        required: false
      mode:
        description: The octal permission bits, as for chmod.
        type: string
        default: "0644"
        validation: { $matches: [ $value, "^[0-7]{3,4}$" ] }

node_types:

  Process:
    description: >-
      A process that runs directly on a host. With systemd, it runs as an ordinary unit. Without systemd, the agent
      supervises it.
    derived_from: Workload
    properties:
      command:
        description: >-
          The command, as a list of arguments. No shell is involved, so nothing is expanded. The first argument is a
          name in PATH or an absolute path. Use $get_artifact for the path of a file from the template.
        type: list
        entry_schema: string
        validation: { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }
      environment:
        description: Environment variables for the process.
        type: map
        entry_schema: string
        default: {}
      secrets:
        description: >-
          Maps variable names to secrets in the service's namespace (khutulun secret set). Each variable holds the path
          of a file with the secret's value. Only the process can read the file.
      working_directory:
        description: The absolute path of the process's working directory.
        type: string
        required: false
      user:
        description: >-
          The user that the process runs as. The user may also listen on reserved ports below 1024. Defaults to the
          agent's user.
        type: string
        required: false
      group:
        description: The group that the process runs as. Defaults to the user's primary group.
        type: string
        required: false
      environment_files:
        description: >-
          Files with one NAME=VALUE per line, given as artifact names or absolute host paths. They override
          `environment`.
        type: list
        entry_schema: string
        required: false
      settings:
        description: >-
          Additional directives for the unit's [Service] section, such as PrivateTmp: "true" (systemd.exec(5)).
          Directives that other properties control are rejected.
        type: map
        entry_schema: string
        required: false
      reload_signal:
        description: >-
          The signal that makes the process reload its rendered files, such as USR2 for haproxy in master mode or HUP
          for nginx. If omitted, or on hosts without systemd, the process restarts when the files change.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ HUP, USR1, USR2 ] ] }
      replaces:
        description: >-
          An existing systemd service that this process replaces, such as nginx. That service is stopped and disabled
          once, before the process first starts on a host. Its files are kept, so you can start it again.
        type: string
        required: false
      mesh:
        description: >-
          Whether the process may query the targets of its requirements, and change the service inputs that a Control
          policy lists. The variable KHUTULUN_MESH holds the path of a Unix socket for this, which only the process can
          open. If the process runs inside another node, that node also needs this property.
        type: boolean
        required: false
    attributes:
      outputs:
        description: The outputs of the node's operations, by name.
        type: map
        entry_schema: string
    interfaces:
      standard:
        description: >-
          Lifecycle scripts. `create`, `configure` and `start` run on the host before the program starts. `stop` and
          `delete` run after it has stopped.
        type: Lifecycle.Standard
    requirements:
    - inside:
        description: >-
          The node in which the process runs, such as a container. `environment` and `working_directory` apply inside
          that node. Set the user, secrets, limits and `exclusive` on that node instead. A program that ignores SIGTERM
          keeps running until that node stops.
        capability: Enterable
        relationship: Inside
        count_range: [ 0, 1 ]
    - package:
        description: The distribution packages that the process needs.
        capability: Usable
        node: Package
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]

  Unit:
    description: >-
      An existing service on the host: a systemd unit, or a manually started podman container. It keeps running
      unchanged, even after the Khutulun service is deleted. Its own unit defines how it starts and stops.
    derived_from: Workload
    properties:
      unit:
        description: >-
          The unit's name, such as nginx.service. Khutulun starts and stops the unit, but does not change its files.
          Limits go into a drop-in. Units that the host itself needs, oneshot units and socket-activated units are
          rejected.
        type: string
        required: false
      container:
        description: >-
          The name of a running podman container, instead of `unit`. The container gets a systemd unit without a
          restart. Deleting the service removes the unit and keeps the container.
        type: string
        required: false

  Port:
    description: >-
      A host port that is reserved for one instance. If `port` is omitted, a free port between `from` and `to` is chosen
      and kept.
    metadata:
      khutulun.follows: instance
    properties:
      port:
        description: A fixed port number. The attribute of this name holds the reserved port.
        type: PortNumber
        required: false
      from:
        description: The lowest port that may be chosen if `port` is omitted.
        type: PortNumber
        default: 20000
      to:
        description: The highest port that may be chosen if `port` is omitted.
        type: PortNumber
        default: 29999
      protocol:
        description: The transport protocol for which the port is reserved.
        type: string
        default: tcp
        validation: { $valid_values: [ $value, [ tcp, udp ] ] }
      forward_to_container:
        description: >-
          Whether a container's published port is reachable although iptables drops forwarded traffic by default, as it
          is in Docker under ufw. `open_to` implies this, and still restricts the clients.
        type: boolean
        required: false
      open_to:
        description: >-
          The allowed clients: `all`, `cluster` (the cluster's hosts and their containers), `connections` (hosts with a
          connection to the node that reserves the port, and the hosts of fronts if the port has `sites`), addresses and
          subnets. All other clients are blocked, except the host itself. If omitted, only the host's own firewall applies.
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
          The HTTP path of Prometheus metrics on this port, such as /metrics. If set, the port is included in the list
          of Prometheus targets, on whichever host it is.
        type: string
        validation: { $matches: [ $value, "^/[^?#]*$" ] }
        required: false
      sites:
        description: >-
          The names under which the cluster's front serves this port over HTTPS, each with an optional path prefix, such
          as [ shop.example.org, example.org/api, "*.example.org" ]. The program on the port speaks plain HTTP. Only one
          service can have a site, and only services of one namespace can share a name.
        type: list
        entry_schema: string
        required: false
      site_settings:
        description: >-
          More sites, each with its settings, such as { example.org/admin: { allow: [ 10.9.0.0/24 ] } }. Do not list these
          sites under `sites` too.
        type: map
        entry_schema: SiteSettings
        required: false
    attributes:
      address:
        description: The address at which other hosts reach the host.
        type: string
    capabilities:
      reservable: Reservable

  Directory:
    description: A directory that is created on every host that runs a node which uses it.
    metadata:
      khutulun.follows: host
    properties:
      path:
        description: >-
          An absolute path. Defaults to a path in the agent's data directory. The attribute of this name holds the
          actual path.
        type: string
        required: false
      mode:
        description: The octal permission bits, as for chmod.
        type: string
        default: "0755"
        validation: { $matches: [ $value, "^[0-7]{3,4}$" ] }
      owner:
        description: The owner, as user or user:group. Defaults to the agent's user.
        type: string
        required: false
      source:
        description: >-
          The file system to mount, such as nas:/export/web or /dev/sdb1. An existing mount is used unchanged. Its
          contents are never deleted with the service.
        type: string
        required: false
      filesystem:
        description: The file system type, as for mount. Defaults to nfs, except in derived types.
        type: string
        required: false
      options:
        description: The mount options, as for mount. Changing them restarts the nodes that use the directory.
        type: string
        required: false
      content:
        description: >-
          How the contents are handled when the directory's nodes leave a host. With `data` (the default), they are set
          aside on that host and can be restored. With `scratch`, they are deleted. With `shared`, they are left in
          place, because all hosts see the same contents.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ data, scratch, shared ] ] }
      keep:
        description: Whether the directory and its contents are kept when the service is deleted.
        type: boolean
        default: false
    capabilities:
      usable: Usable

  Package:
    description: >-
      A distribution package, installed with apt or dnf on every host that runs a node which uses it. Artifacts (*.deb,
      *.rpm) are installed without a repository. A pre-existing package is not changed. When no service uses a package
      that Khutulun installed, the package is marked for the next "autoremove".
    metadata:
      khutulun.follows: host
      khutulun.content: none
    properties:
      names:
        description: >-
          The package's name for each distribution, keyed by the os-release ID, such as debian or fedora. An unlisted
          distribution uses the entry of a distribution in its ID_LIKE.
        type: map
        entry_schema: string
        validation: { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }
      start:
        description: >-
          Whether the installation may start and enable the systemd units of the package and of its new dependencies,
          as the distribution does by default. Set it to false if a Process runs the program. Has no effect on a
          package that is already installed. Defaults to true.
        type: boolean
        required: false
    attributes:
      version:
        description: The installed version.
        type: string
    capabilities:
      usable: Usable

  Software:
    description: >-
      Software that scripts set up and remove, such as database tables or a vendor's installer. The scripts run with the
      agent's privileges. For a long-running program, use a Process.
    attributes:
      outputs:
        description: The outputs of the node's operations, by name.
        type: map
        entry_schema: string
      host:
        description: The name of the instance's host.
        type: string
      address:
        description: The address of the instance's host.
        type: string
    capabilities:
      feature: Feature
    interfaces:
      standard:
        type: Lifecycle.Standard
    requirements:
    - package:
        description: The distribution packages that the scripts need.
        capability: Usable
        node: Package
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]
    - connection:
        description: The nodes that the scripts connect to.
        capability: Connectable
        relationship: Connection
        count_range: [ 0, UNBOUNDED ]
    - dependency:
        description: The nodes that must be ready before the scripts run.
        capability: Feature
        relationship: Dependency
        count_range: [ 0, UNBOUNDED ]

  Workload:
    description: The base type of all workloads. Templates use a derived type, such as Process.
    properties:
      secrets:
        description: >-
          Maps variable names to secrets in the service's namespace (khutulun secret set). Each variable holds the path
          of a file with the secret's value.
        type: map
        entry_schema: string
        required: false
      secret_values:
        description: >-
          Like `secrets`, but each variable holds the value itself, for programs that cannot read it from a file. The
          value is visible to child processes and to anyone who can inspect the process.
        type: map
        entry_schema: string
        required: false
      restart:
        description: When to restart the workload after it exits.
        type: string
        default: on-failure
        validation: { $valid_values: [ $value, [ always, on-failure, "no" ] ] }
      restart_delay:
        description: The delay before a restart. It doubles after each further failure, up to one minute.
        type: Duration
        default: 1 s
      stop_timeout:
        description: How long the workload may take to stop before it is killed.
        type: Duration
        default: 10 s
      drain_timeout:
        description: >-
          The maximum time for connection draining before a stop or restart, while clients switch to other replicas and
          open connections close. Defaults to 10 s. A workload without such clients stops immediately.
        type: Duration
        required: false
      schedule:
        description: >-
          Makes the workload a job, which runs to completion. `once` runs it for each new version. `by-hand` runs it on
          `khutulun job run`. Any other value is a systemd calendar expression, such as `*-*-* 02:30 Europe/Berlin`
          (systemd.time(7)). Nodes that depend on a `once` job start after the job exits with code 0.
        type: string
        required: false
        validation: { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }
      retries:
        description: How often a job is retried within one run after a non-zero exit code. Defaults to 0.
        type: integer
        required: false
        validation: { $and: [ { $greater_or_equal: [ $value, 0 ] }, { $less_or_equal: [ $value, 1000 ] } ] }
      retry_delay:
        description: The delay before a job is retried. Defaults to 10 s.
        type: Duration
        required: false
      time_limit:
        description: >-
          The maximum duration of a job's run, including retries. A longer run is stopped and fails. Unlimited by
          default.
        type: Duration
        required: false
        validation: { $greater_than: [ $value, 0 s ] }
      exclusive:
        description: >-
          Whether the instance must never run on two hosts at once. It then does not start at boot, and stops if its
          host cannot write its heartbeat for a minute. Only after that can another host take it over.
        type: boolean
        default: false
      memory:
        description: The memory that placement reserves for each instance.
        type: Size
        required: false
      cpus:
        description: The number of CPUs that placement reserves for each instance.
        type: float
        required: false
      memory_limit:
        description: >-
          The memory limit. The workload is killed if it exceeds the limit. Placement never reserves more than the
          limit.
        type: Size
        required: false
        validation: { $greater_than: [ $value, 0 B ] }
      cpu_limit:
        description: The CPU limit. Placement never reserves more than the limit.
        type: float
        required: false
        validation: { $greater_than: [ $value, 0.0 ] }
      fronts:
        description: >-
          Proxy programs outside the unit that listen on the workload's ports, named as in `ss -lntup`. For example,
          `docker run` needs docker-proxy.
        type: list
        entry_schema: string
        required: false
    attributes:
      pid:
        type: integer
      unit:
        description: The name of the instance's systemd unit.
        type: string
      host:
        description: The name of the instance's host.
        type: string
      address:
        description: The address of the instance's host.
        type: string
      trusted:
        description: The paths of the certificate files for incoming Trusted connections.
        type: TrustedFiles
      enter:
        description: The command prefix that runs a command inside the instance.
        type: list
        entry_schema: string
      leave:
        description: The command that stops the processes which a stopped unit has left inside the instance.
        type: list
        entry_schema: string
    capabilities:
      feature: Feature
      connectable: Connectable
    requirements:
    - port:
        description: The ports that the workload listens on.
        capability: Reservable
        node: Port
        relationship: Reserves
        count_range: [ 0, UNBOUNDED ]
    - directory:
        description: The directories that the workload uses.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]
    - connection:
        description: The nodes that the workload connects to.
        capability: Connectable
        relationship: Connection
        count_range: [ 0, UNBOUNDED ]
    - watch:
        description: >-
          The nodes whose replica addresses the workload receives, without waiting for them. A node may watch itself.
        capability: Feature
        relationship: Watch
        count_range: [ 0, UNBOUNDED ]
    - dependency:
        description: The nodes that must be ready before the workload starts.
        capability: Feature
        relationship: Dependency
        count_range: [ 0, UNBOUNDED ]
    - certificate:
        description: The certificates that the workload presents to its clients.
        capability: Presentable
        node: Certificate
        relationship: Presents
        count_range: [ 0, UNBOUNDED ]
