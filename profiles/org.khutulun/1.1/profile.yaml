tosca_definitions_version: tosca_2_0

profile: org.khutulun:1.1

description: >-
  Khutulun's built-in types with safe defaults: a process runs in a sandbox as the user of its service, and a container
  cannot gain privileges. All other types and the functions are those of org.khutulun:1.0.

metadata:
  khutulun.supersedes: org.khutulun:1.0
  khutulun.added: [ Account, Offer, Replication, SourceFolder, Warning, Container, Container.allow_new_privileges, Container.auto_environment, Container.build_secrets, Container.inline_files, Container.may_exit, Container.mount_options, Container.secret_files, Container.serves_sites, Container.service_user, Container.site_features, Container.user_namespace, Directory.single_copy, Network, Network.elastic, Pod, Pod.allow_new_privileges, Process.auto_environment, Process.sandbox, Process.serves_sites, Process.settings, Process.site_features ]

imports:
- profile: org.khutulun:1.0
- { profile: org.khutulun:1.0, namespace: khutulun-1.0 }

artifact_types:

  SourceFolder:
    description: >-
      The source code of a Process, which is built once for each version before any old replica stops. The result is a
      read-only folder with the same path on every host. It is the process's default working directory, and
      $get_artifact returns it. All nodes with the same artifact share the result. The folders .venv, venv, node_modules
      and __pycache__ are not uploaded.
    derived_from: Folder
    properties:
      install:
        description: >-
          A shell command that installs the dependencies into its working directory, such as "npm ci". That directory
          has only the `install_inputs`. The command does not run again while it and its inputs are unchanged.
        type: string
        required: false
      install_inputs:
        description: The files and folders that `install` reads, such as a lock file, as relative paths.
        type: list
        entry_schema: string
        required: false
      build:
        description: A shell command that runs for each version, in a folder with the source and the dependencies.
        type: string
        required: false
      packages:
        description: >-
          The names of the Package nodes that the commands or their result need. Each node with this artifact requires
          these packages.
        type: list
        entry_schema: string
        required: false
      environment:
        description: Environment variables for the commands, such as PIP_INDEX_URL.
        type: map
        key_schema: { type: string, validation: { $matches: [ $value, "^[A-Za-z_][A-Za-z0-9_]*$" ] } }
        entry_schema: string
        required: false
      secrets:
        description: >-
          Maps variable names to secrets for the commands. Each variable holds the path of a file with the secret's
          value. A new value starts no build. The build fails if its result contains the value.
        type: map
        key_schema: { type: string, validation: { $matches: [ $value, "^[A-Za-z_][A-Za-z0-9_]*$" ] } }
        entry_schema: string
        required: false
      search_path:
        description: The folders of the result that come first in PATH, for the commands and for the process.
        type: list
        entry_schema: string
        default: [ .venv/bin, node_modules/.bin, bin ]

node_types:

  Process:
    description: >-
      A process that runs directly on a host, as an ordinary systemd unit. By default it runs as the system user of its
      service, in a sandbox in which only its directories are writable.
    derived_from: khutulun-1.0:Process
    properties:
      auto_environment:
        description: >-
          Whether the process gets variables that are named after the nodes it requires: DB_HOST and DB_PORT for a
          connection to `db`, HTTP_PORT for the port `http`, PORT for its first port, and DATA_DIR for the directory
          `data`. `environment` overrides them. In `command`, `environment` and `working_directory`, "{{NAME}}" then
          stands for the value of a variable. Defaults to true if the process has a SourceFolder, and otherwise to false.
        type: boolean
        required: false
      user:
        description: >-
          The user that the process runs as. Defaults to the user of the service, which has the same id on every host.
          `root` also turns the sandbox off. Any user may listen on reserved ports below 1024.
      sandbox:
        description: >-
          Whether the process runs in the sandbox. With `false`, the process keeps its user, and can do everything that
          the user can do on the host. To lift a single restriction, use `settings` instead.
        type: boolean
        default: true
      serves_sites:
        description: >-
          Whether the process is a front: a proxy for the `sites` of all services. Its rendered files and its socket then
          have the list `sites`. With a `reload_signal`, a changed site only reloads the program.
        type: boolean
        required: false
      site_features:
        description: >-
          What the front implements: properties of SiteSettings, `wildcard`, `access_log` and `atomic_reload`. The front
          gets no replicas for a site that depends on anything else.
        type: list
        entry_schema: string
        required: false
      settings:
        description: >-
          Additional directives for the unit's [Service] section (systemd.exec(5)). A directive replaces the sandbox's
          directive of the same name, such as ProtectHome: "false". Directives that other properties control are
          rejected.

  Container:
    description: >-
      A podman container that runs as an ordinary systemd unit. Its image is pulled from a registry, loaded from the
      artifact `image` (a file from podman save), or built from the artifact `containerfile`. A build can copy the
      node's other artifacts in the same folder.
    derived_from: khutulun-1.0:Container
    properties:
      auto_environment:
        description: >-
          Whether the container gets variables that are named after the nodes it requires: DB_HOST and DB_PORT for a
          connection to `db`, HTTP_PORT for the port `http`, PORT for its first port, and DATA_DIR for the directory
          `data`. Its own ports and paths are those inside the container. `environment` overrides the variables. In
          `command`, `entrypoint`, `environment` and `working_directory`, "{{NAME}}" then stands for the value of a
          variable. Defaults to false.
        type: boolean
        required: false
      serves_sites:
        description: >-
          Whether the container is a front: a proxy for the `sites` of all services. Its rendered files and its socket then
          have the list `sites`. With a `reload_signal`, a changed site only reloads the program.
        type: boolean
        required: false
      site_features:
        description: >-
          What the front implements: properties of SiteSettings, `wildcard`, `access_log` and `atomic_reload`. The front
          gets no replicas for a site that depends on anything else.
        type: list
        entry_schema: string
        required: false
      service_user:
        description: >-
          Whether the container runs as the user of its service, without capabilities. Its directories and secrets then
          belong to that user. The image must be able to start as an arbitrary user.
        type: boolean
        default: false
      user_namespace:
        description: >-
          Whether the container's users, including root, are unprivileged ids on the host. Each service has its own ids,
          which are the same on all hosts. The image is then built without root's rights, and gets its base images from a
          registry. Not for a container in a pod, or with `service_user`. Defaults to false.
        type: boolean
        required: false
      allow_new_privileges:
        description: >-
          Whether programs in the container may gain privileges through setuid bits or file capabilities, as sudo does.
          In a pod, the pod needs this property too.
        type: boolean
        default: false
      may_exit:
        description: >-
          Whether the container may finish its work and exit. After exit code 0, the instance still counts as ready, and
          its dependents run. Do not combine this with `restart: always`. To make dependents wait for the exit, use
          `schedule: once` instead.
        type: boolean
        required: false
      secret_files:
        description: >-
          Secrets to mount as read-only files. Maps each path in the container to the name of a secret. Unlike
          `secrets`, this sets no variable.
        type: map
        entry_schema: string
        required: false
      build_secrets:
        description: >-
          Secrets for the build. Maps each id of RUN --mount=type=secret to the name of a secret. A new value starts no
          build.
        type: map
        key_schema: { type: string, validation: { $matches: [ $value, '^[^,=]+$' ] } }
        entry_schema: string
        required: false
      inline_files:
        description: Short files to mount read-only. Maps each path in the container to the file's text.
        type: map
        entry_schema: string
        required: false
      mount_options:
        description: >-
          Additional options for the mounts of directories and files, by path in the container. The options are those of
          podman run --volume, such as z, U, idmap or nocopy. For a directory without a `path`, subpath=FOLDER mounts
          only that folder, with podman 5.4 or newer.
        type: map
        entry_schema:
          type: list
          entry_schema: string
        required: false

  Pod:
    description: >-
      A group of containers on one host that share a network namespace and reach each other at localhost. They stop and
      restart with the pod. A changed container restarts alone.
    derived_from: khutulun-1.0:Pod
    properties:
      allow_new_privileges:
        description: Whether the pod's containers may set `allow_new_privileges`.
        type: boolean
        default: false

  Network:
    description: >-
      A podman network. Its containers reach each other by node name. They all run on one host, unless `elastic` or
      `across_hosts` is set.
    derived_from: khutulun-1.0:Network
    properties:
      elastic:
        description: >-
          Whether the network extends to other hosts when replicas or policies need them. Its containers share one host
          until then, and no container restarts when the network grows or shrinks. A node name resolves to the replicas
          on all hosts. Several hosts need agents that run as root, and traffic between hosts is not encrypted.
        type: boolean
        default: false

  Directory:
    description: >-
      A directory that is created on every host that runs a node which uses it. The sandboxed processes and the
      containers of other services cannot see it.
    derived_from: khutulun-1.0:Directory
    properties:
      mode:
        description: >-
          The octal permission bits, as for chmod. The default, "750", applies only if the directory has an `owner` or
          gets the user of its programs. Any other value, including "0750", always applies.
        default: "750"
      owner:
        description: >-
          The owner, as user or user:group. Defaults to the user of the processes that write to the directory, which is
          usually the user of the service. A directory that existed before keeps its owner.
      single_copy:
        description: >-
          Whether all users and their replicas share one directory, and therefore run on one host. The data then belongs
          to this node, so a new or renamed user gets the existing data. By default, each replica has its own directory.
          Has no effect on a network file system, or if `content` is `scratch` or `shared`.
        type: boolean
        required: false
      shared_volume:
        description: >-
          Whether `path` is on a network file system that the hosts have mounted. The directory's users then spread and
          fail over, and never start without that file system. A container's image fills the directory while it is empty.
          Not for databases.
        type: boolean
        required: false

  Account:
    description: >-
      An account that another service has an Offer for, such as a database. A program with a connection to this node
      gets the account's URL in a variable. Each deploy copies the current password to a secret of this service.
    derived_from: Elsewhere
    properties:
      service:
        description: The other service, as NAME or NAMESPACE/NAME.
      name:
        description: The name of the account.
        type: string
      variable:
        description: The variable that gets the URL, such as DATABASE_URL.
        type: string
        validation: { $matches: [ $value, "^[A-Za-z_][A-Za-z0-9_]*$" ] }
      node:
        description: The deploy sets this property to the target of the Offer.
        default: unresolved
      url:
        description: The deploy sets this property to the URL of the Offer, without the password.
        type: string
        required: false

policy_types:

  Offer:
    description: >-
      Offers accounts on the first port of its target to other services, which use them with an Account node. The target
      needs the directive `external`, as for Elsewhere.
    properties:
      url:
        description: >-
          The URL of an account, with the placeholders {name}, {password} and {endpoint}, which is ADDRESS:PORT.
        type: string
      passwords:
        description: >-
          Maps each account to the name of the secret with its password. If omitted, there is one account without a
          password, which has the name of the policy.
        type: map
        entry_schema: string
        required: false
      created_by:
        description: >-
          The node that creates the accounts. A new client is refused until that node is ready with its current version.
        type: string
        required: false
      grants:
        description: Maps accounts to the other namespaces that may use them.
        type: map
        entry_schema: { type: list, entry_schema: string }
        default: {}

  Replication:
    description: >-
      Declares that the programs keep all instances of a Directory equal, and fill an empty one. `why`, `rehearse` and
      alerts then advise to replace a lost copy, instead of restoring it.
    properties:
      quorum:
        description: The number of copies that the programs need to keep working.
        type: integer
        default: 1
        validation: { $greater_or_equal: [ $value, 1 ] }
      recovery:
        description: The workflow that rebuilds the service from fewer copies.
        type: string
        required: false

  Warning:
    description: Adds a warning to the plan of each deploy, for example about risky inputs.
    properties:
      when:
        description: Whether the warning applies.
        type: boolean
      what:
        description: The text of the warning.
        type: string
      fix:
        description: How to avoid the warning.
        type: string
