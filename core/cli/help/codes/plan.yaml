# The usual cause and the fix of each problem code in core/base/codes/plan.ts.

PLAN_QUOTA:
  cause: >-
    The services of a confined namespace would reserve more memory or CPUs than its quota, or run
    more programs than it may have tasks. Nothing was changed.
  fix: >-
    Lower `memory`, `cpus` or the number of replicas, or delete one of the services that the message
    names. An administrator changes the quotas with `khutulun namespace confine`.

PLAN_REFUSED:
  cause: >-
    No available host meets the instance's needs for CPU, memory, ports, labels and placement
    policies. As an error, the code means that the change was refused. As a warning, the code means
    that the service runs with fewer replicas than requested.
  fix: >-
    Read the reason for each host in the message, or in `khutulun why SERVICE`. Add, label or
    uncordon a host, or relax the template's requirements, then deploy again. See
    deploy/placement.md in the manual.

PLAN_DATA_EMPTY:
  cause: >-
    The new template renames, removes or replaces a directory that holds data, changes its mount
    path, or mounts another directory in its place, so a program would start without that data. Or a replica that was scaled
    down, or a node that was removed, cannot return to its data. The change is refused unless you confirm it.
  fix: >-
    To keep the data, keep the names of the Directory node and of the nodes that use it, and the mount path. To start
    without the data, repeat the command with `--confirm`. The data of a removed node is set aside
    for 30 days. See concepts/data.md in the manual, or deploy/compose.md for a compose file.

PLAN_SECRET_REPLACED:
  cause: >-
    A password in a compose project differs from the stored secret, and the secret was set with
    `khutulun secret set` or is read by another service. The deploy is refused unless you confirm
    it.
  fix: >-
    To keep the stored value, put the same value in the project, or use `--secret VARIABLE=SECRET`.
    To replace the value, repeat the command with `--confirm`. See deploy/compose.md in the manual.

PLAN_DATA_UNCOPIED:
  cause: >-
    A directory becomes a shared volume, stops being one, or moves to another share. Its files stay at the old path.
  fix: >-
    Move the files with the printed commands, and repeat the deploy with `--confirm`.

PLAN_DATA_KEPT:
  cause: >-
    A deleted service or a removed node has left data on a host, and this deploy would start with an empty directory instead. The placement excludes that host, or a name or the path has changed.
  fix: >-
    Find the data with `khutulun data list SERVICE`, and allow its host. You can move the data after the deploy. To start without the data, add `--confirm`.

PLAN_PATH_SHARED:
  cause: >-
    Another service on the same host writes to this path or keeps data there, or one path contains the other. This is a warning.
    A shared volume inside the cluster's state is an error.
  fix: >-
    Give each service its own path, or use a named volume. If one service only reads the files, mount the directory read-only.

PLAN_PATH_ESCAPED:
  cause: >-
    A default path contains the node's name, escaped as in a unit name. The name of a substituting template's node has a dot, which becomes `\x2e`. Many configuration parsers interpret the backslash. This is a warning.
  fix: >-
    Set the property `path` of the directory before the directory holds data, or escape the backslash in the program's configuration.

PLAN_SECRET_IN_ARGUMENTS:
  cause: >-
    A command, an entrypoint or a health check contains a secret. This is a warning: the host inserts the value at the start, so it is in no unit or plan, but `ps` shows the arguments of a running program to every user of the host.
  fix: >-
    If the program can read the secret from a file or a variable, use `secrets` or `secret_values`, or `secrets` or `environment` in a compose file. See deploy/secrets.md in the manual.

PLAN_SECRET_KEPT:
  cause: >-
    A manual rollback keeps the current secrets, because a database may already have the new password. A purge keeps the secrets while data of the service stays, and the secrets that its teardown scripts read.
  fix: >-
    Add `--restore-secrets` to the rollback. To delete kept data and its secrets, run `khutulun data purge SERVICE --volumes --confirm`.

PLAN_DATA_LEFT:
  cause: >-
    The plan takes an instance off its host without copying its data. This is a warning: a moved
    instance starts empty, and the old data stays on the old host, unless the directory's `content` has become `scratch`. Instances of an `each_host` node
    never take over each other's data. The files of a shared volume stay after a deletion. The data
    of a replica that was scaled down stays on a drained host.
  fix: >-
    No action is needed if the data is disposable. To return to set-aside data, run `khutulun data
    restore SERVICE DIRECTORY`. An `each_host` instance resumes with its data when its host is
    allowed again, for example after `khutulun host uncordon HOST`.

PLAN_DATA_MOVES:
  cause: >-
    A drain with data copies the instance's directories to another host. This is a notice: the
    instance keeps running during most of the copy, and stops only while the last changes are
    copied.
  fix: >-
    No action is needed. Expect a short downtime, and follow the copy with `khutulun why SERVICE`.
    See operate/move-data.md in the manual.

PLAN_DATA_STAYS:
  cause: >-
    The instance does not move or fail over, because its host has the only copy of its data. If that
    host is down, the instance stays down too.
  fix: >-
    If the host is up, run `khutulun host drain HOST --with-data`, or pass `--leave-data` to leave
    the instance there. If the host is down, start the host, or restore a backup on another host
    with `khutulun data restore`. See operate/recover-host.md in the manual.

PLAN_SOURCE:
  cause: >-
    The new template changes or removes the `source` of a Directory that running programs use. The
    programs would switch to a file system without their data, so the deploy was refused.
  fix: >-
    Run `khutulun service stop SERVICE`, then copy the files and deploy the new template in the
    order that the message gives. Finish with `khutulun service start SERVICE`. See operate/disks.md
    in the manual.

PLAN_STAYS:
  cause: >-
    The instance should leave a host that is draining or down, but no other host meets its
    requirements. On a draining host, the instance keeps running. On a host that is down, the
    instance is unavailable.
  fix: >-
    Run `khutulun why SERVICE` for the reason that each host was rejected. Add or uncordon a host,
    or relax the template's requirements. The agent keeps retrying the move. See deploy/placement.md
    in the manual.

PLAN_NETWORK_FIXED:
  cause: >-
    The change would modify `subnet`, `internal` or `across_hosts` of an existing container network,
    or would create a network whose subnet overlaps that of an existing network of the service.
    Podman can do neither. Nothing was changed.
  fix: >-
    Rename the network, so that a new network replaces it. If the network has a `subnet`, also
    choose another subnet. See deploy/connections.md in the manual.

PLAN_NETWORK_MOVE:
  cause: >-
    Containers share one network before the change, and only other networks afterwards, as after
    the rename of a network. They restart one at a time, so they cannot always resolve each other's
    names meanwhile.
  fix: >-
    If no request may be lost, deploy twice: first with the containers on both networks, then
    without the old network. See concepts/networking.md in the manual.

PLAN_NETWORK_SPANS:
  cause: >-
    The containers of an elastic network will run on more than one host. The hosts then exchange
    the network's packets through VXLAN on UDP port 4789, without encryption or authentication.
    This is a warning.
  fix: >-
    Allow UDP port 4789 between the cluster's hosts, and block it for all other machines. If you do
    not trust the network between the hosts, connect them with a VPN. See deploy/connections.md in
    the manual.

PLAN_STOPPED:
  cause: >-
    The instance was stopped by a command, and a deploy does not start stopped instances. A new
    replica is stopped too if all replicas of its node are. This is a warning: the rest of the
    change proceeds.
  fix: >-
    To start the instance, run `khutulun service start SERVICE INSTANCE`. If the instance should
    stay stopped, no action is needed.

PLAN_STOP_FIRST:
  cause: >-
    A start-first update needs a temporary replica next to the old replicas. The node cannot have one, no host has room
    or a free port for it, the deploy changes the node's port, or an agent is too old. This is a warning: each replica
    restarts in place. A removed or renamed node gets this warning if it must stop before its replacement starts.
  fix: >-
    Remove the cause that the message names. To accept the restart without a warning, set `order: stop-first` in the
    node's Update policy.

PLAN_HOLD:
  cause: >-
    `--hold` runs the new version next to the old version. That needs a node that restarts, and that either is updated
    start-first or has at least two ready replicas. The node must keep its ports, and must not be a load balancer.
  fix: >-
    Set `order: start-first` in the node's Update policy, scale the node up first, or deploy without `--hold`.

PLAN_INPUT_KEPT:
  cause: >-
    An instance changed this input through a Control policy, for example to scale its service. This
    is a warning: the deploy keeps the value that the instance set.
  fix: >-
    No action is needed to keep the value. To override the value, deploy with `--input NAME=VALUE`.
    See deploy/self-managing-services.md in the manual.

PLAN_NO_PLUGIN:
  cause: >-
    Every node needs a plugin that implements its type or a parent type. No such plugin is
    registered, or a policy names a plugin that is missing. The deploy was refused.
  fix: >-
    Check `khutulun plugin list`, and add the plugin with `khutulun plugin register`. Alternatively,
    derive the node's type from a supported type, such as Process or Container.

PLAN_COUNT_TWICE:
  cause: >-
    The template sets the number of instances twice: with `count` on the node, and with a policy.
    The deploy was refused.
  fix: >-
    Remove either `count` or the policy that the message names, and deploy again. See
    deploy/placement.md in the manual.

PLAN_FOLLOWS:
  cause: >-
    Some nodes get their instances from the node that they belong to or run inside. This node has no
    valid owner or several owners, or the name of its automatic data directory is taken. A node that
    nothing requires causes only a warning, and gets no instances.
  fix: >-
    Connect the node to exactly one owner through `requirements`, or remove the node. If several
    nodes need it, define a separate node for each. If a name is taken, rename the node that the
    message names.

PLAN_CONFINED:
  cause: >-
    The namespace is confined, and the template has a type, property, script or value that could
    give root's rights or that exceeds the namespace's ports, backup places or certificate names.
    The rules also apply to administrators and to rollbacks.
  fix: >-
    Import `org.khutulun:1.1`, and remove or change the part that the message names. To see the
    namespace's limits, run `khutulun namespace show NAME`. See operate/share-cluster.md in the
    manual.

PLAN_CONNECTIONS:
  cause: >-
    The service would exceed a limit on relationships or connections, so the change was refused.
    Connecting every replica of one node to every replica of another node multiplies the number of
    connections.
  fix: >-
    Run fewer replicas, split the node, or connect through a load balancer with a relationship of
    type Connection. See deploy/connections.md in the manual.

PLAN_LIMIT:
  cause: >-
    The node's `memory` or CPU request is higher than its limit for the same resource. This is a
    warning: Khutulun reserves only the limit on the host.
  fix: >-
    Raise the limit or lower the request that the message names, and deploy again. See
    deploy/placement.md in the manual.

PLAN_POLICY:
  cause: >-
    A policy has invalid settings or targets, contradicts another policy, or forbids the requested
    move. An error refuses the change. A warning means that the policy has no effect, matches no
    host, or names an input without a value.
  fix: >-
    Correct the policy that the message names, and deploy again. `khutulun type show TYPE` lists the
    settings of a policy type. If no host matches, label or uncordon a host. See deploy/placement.md
    in the manual.

PLAN_SCALE:
  cause: >-
    The node is unknown, the template does not allow this number of instances, or the number is
    determined by other nodes or by `each_host`. The service was not scaled.
  fix: >-
    Check the node name with `khutulun instance list SERVICE`. Choose an allowed number, or change
    the node's policy in the template and deploy again. See deploy/placement.md in the manual.

PLAN_POLICY_UNKNOWN:
  cause: >-
    Khutulun enforces only the policy types of its own profile and types derived from them. This is
    a warning: the service is deployed, but the policy is ignored.
  fix: >-
    If you need the policy, replace its type with a policy type from `khutulun type list`.
    Otherwise, no action is needed.

PLAN_NEVER_RUN:
  cause: >-
    The template is valid TOSCA, but Khutulun does not execute the named operation, workflow or
    output mapping. This is a warning: the rest of the service is deployed.
  fix: >-
    If the service depends on that element, rewrite it as the message suggests. Otherwise, no action
    is needed. See reference/tosca.md in the manual.

PLAN_NOT_MADE:
  cause: >-
    Khutulun does not create machines for Compute nodes, and creates other Simple Profile resources
    only through their scripts. This is a warning: the named node or property is ignored.
  fix: >-
    Add scripts to the node's `Standard` interface, or choose hosts with a Placement policy. If the
    resource already exists, no action is needed. See reference/tosca.md in the manual.

PLAN_SITE_PUBLIC:
  cause: >-
    A path is restricted with `allow` or `login`, and after the change a front would serve it to
    everyone. The restriction is removed, as in a rollback, or the path falls to another public site.
  fix: >-
    Deploy the wanted version with the restriction. To make the site public, add `--confirm`.

PLAN_SITE:
  cause: >-
    An entry of `sites` is not a lower-case DNS name with an optional path, two ports have the same
    site, or the port is a UDP port or is reserved by no workload. Or a site's setting is invalid,
    or a front does not support it. For `service logs`, the service does not have the site.
  fix: >-
    Write each site as `shop.example.org` or `example.org/api`, without a scheme or a port number.
    Write international names in punycode. See deploy/site-settings.md in the manual.

PLAN_CERTIFICATE:
  cause: >-
    A Certificate node has invalid or conflicting properties, or properties that are unknown at
    deploy time, so the deploy was refused. As a warning, the code means that no node uses the
    certificate, so the certificate is not issued.
  fix: >-
    Correct the property that the message names, using `khutulun type show Certificate`. To use the
    certificate, add the requirement `certificate: NAME` to a program. See deploy/load-balancer.md
    in the manual.

PLAN_SCHEDULE:
  cause: >-
    The schedule of a job or Backup policy is missing, is not a usable calendar expression, or
    conflicts with the job's other settings. A new invalid schedule is refused. An invalid schedule
    that is already deployed causes a warning.
  fix: >-
    Use the calendar syntax of systemd timers, such as `daily` or `*-*-* 01:30`, and deploy again.
    `systemd-analyze calendar EXPRESSION` shows when an expression is due. See deploy/jobs.md in the
    manual.

PLAN_CLOCK_CHANGE:
  cause: >-
    The schedule includes a time in the hour that is skipped or repeated when daylight saving time
    changes. This is a warning: a run can be missed on that day.
  fix: >-
    Choose a time outside that hour, or add `UTC` to the schedule. If a missed run is acceptable, no
    action is needed. See deploy/jobs.md in the manual.

PLAN_DEPENDENCY_CYCLE:
  cause: >-
    The listed nodes each require another listed node to start first, so no start order exists. The
    deploy was refused.
  fix: >-
    Remove one requirement from the cycle, or give that requirement a relationship type that does
    not derive from Dependency. See deploy/connections.md in the manual.

PLAN_STEP_CYCLE:
  cause: >-
    The steps that plugins planned for one host wait for each other, so the agent cannot order them.
    The cause is a cycle in the template's requirements, or a bug in a plugin.
  fix: >-
    Remove one of the requirements between the listed nodes, and deploy again. If the template has
    no such cycle, report the message to the plugin's author.

PLAN_STEP_CONFLICT:
  cause: >-
    A plugin returned inconsistent steps for a host, so the agent cannot build a plan from them.
    This is a bug in the plugin.
  fix: >-
    Report the message and the template to the plugin's author. If the problem began with a plugin
    update, register the previous version with `khutulun plugin register`, and deploy again.
