tosca_definitions_version: tosca_2_0

description: Containers, pods, networks and their artifacts.

metadata:
  khutulun.added: [ Archive, PrivateFile, Container, Containerfile, Dockerfile, Elsewhere, Folder, Network, Network.isolated, Pod ]

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- nodes.yaml

artifact_types:

  Archive:
    description: >-
      A tar or zip archive that is unpacked on the host. $get_artifact returns the unpacked folder. The folder is
      removed with the archive, so a program should write its data to a Directory.
    derived_from: File
    metadata:
      khutulun.unpacked: true
    properties:
      strip:
        description: The number of leading path components to strip, like tar's --strip-components.
        type: integer
        default: 0
        validation: { $greater_or_equal: [ $value, 0 ] }

  Folder:
    description: >-
      A folder that comes with the template, without the files that its .containerignore or .dockerignore lists. As a
      Container's artifact `context` it is the build context, and as `image` it is an image in the OCI layout. Any other
      Folder is copied to the host, and $get_artifact returns the copy. The copy is replaced when the folder changes, so
      a program should write its data to a Directory.
    metadata:
      khutulun.folder: true
    properties:
      exclude:
        description: Additional patterns, which follow those of the ignore file. They cannot come from inputs or functions.
        type: list
        entry_schema: string
        required: false

  PrivateFile:
    description: >-
      A file of a Process or a Container that other users cannot read. Its owner is the Process's user, or else root.
    derived_from: File
    properties:
      mode:
        description: The octal permission bits, as for chmod.
        type: string
        default: "0600"
        validation: { $matches: [ $value, "^[0-7]{3,4}$" ] }

  Containerfile:
    description: >-
      The build file for an image, used as a Container's artifact `containerfile`. A plain File also works, but has no
      build options.
    derived_from: File
    properties:
      target:
        description: The build stage to use. Defaults to the last stage.
        type: string
        required: false
      arguments:
        description: >-
          Values for the file's ARG instructions. They are stored in the image, so anyone with the image can read them.
        type: map
        entry_schema: string
        default: {}

  Dockerfile:
    description: A Containerfile with more options of docker build.
    derived_from: Containerfile
    properties:
      platform:
        description: The platform to build for, such as linux/arm64. Defaults to the host's platform.
        type: string
        required: false
      pull:
        description: Whether each build pulls its base images, even if the host has them.
        type: boolean
        required: false
      no_cache:
        description: Whether each build runs all instructions, instead of using cached layers.
        type: boolean
        required: false

node_types:

  Container:
    description: >-
      A podman container that runs as an ordinary systemd unit. Its image is pulled from a registry, loaded from the
      artifact `image` (a file from podman save), or built from the artifact `containerfile`. A build can copy the
      node's other artifacts in the same folder.
    derived_from: Workload
    properties:
      image:
        description: >-
          The image name, including its registry, such as registry.example.org/web:1. With an `image` artifact, this is
          the image's name in that file. Optional if there is a `containerfile`.
        type: string
        required: false
      pull:
        description: >-
          When to pull the image. `missing` pulls it if the host does not have it. `always` also pulls it whenever
          Khutulun restarts the instance. `never` does not pull it.
        type: string
        default: missing
        validation: { $valid_values: [ $value, [ missing, always, never ] ] }
      registry_login:
        description: >-
          The name of a secret with the registry credentials, in the format that podman login --authfile FILE writes.
        type: string
        required: false
      entrypoint:
        description: Overrides the image's entrypoint, as a list of arguments.
        type: list
        entry_schema: string
        required: false
      command:
        description: >-
          The command, as a list of arguments that follow any entrypoint. Defaults to the image's command. No shell is
          involved.
        type: list
        entry_schema: string
        default: []
      environment:
        description: Environment variables for the program.
        type: map
        entry_schema: string
        default: {}
      environment_files:
        description: Files with one NAME=VALUE per line, given as artifact names or absolute host paths.
        type: list
        entry_schema: string
        default: []
      files:
        description: >-
          Files to mount read-only. Maps each path in the container to an artifact name or an absolute host path.
        type: map
        entry_schema: string
        default: {}
      reload_signal:
        description: >-
          The signal that makes the main process reload the rendered files in `files`, such as USR2 for haproxy in
          master mode or HUP for nginx. If omitted, the container restarts when the files change.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ HUP, USR1, USR2 ] ] }
      working_directory:
        description: The absolute path of the working directory in the container.
        type: string
        required: false
      user:
        description: >-
          The user that the program runs as, given as user or user:group. Use numbers, or names that exist in the image.
        type: string
        required: false
      host_network:
        description: >-
          Whether the container uses the host's network. The program then listens directly on its reserved ports.
        type: boolean
        default: false
      devices:
        description: Host devices that the container may use, such as /dev/dri.
        type: list
        entry_schema: string
        default: []
      labels:
        description: Container labels, for example for podman ps --filter.
        type: map
        entry_schema: string
        default: {}
      add_capabilities:
        description: Linux capabilities to add to the defaults, such as NET_ADMIN.
        type: list
        entry_schema: string
        default: []
      drop_capabilities:
        description: Default Linux capabilities to drop. ALL drops every capability.
        type: list
        entry_schema: string
        default: []
      mesh:
        description: >-
          Whether the container may query the targets of its requirements, and change the service inputs that a Control
          policy lists. The variable KHUTULUN_MESH holds the path of a Unix socket for this, which every user in the
          container can open.
        type: boolean
        required: false
      aliases:
        description: Additional DNS names for containers on the same networks, besides the node's name.
        type: list
        entry_schema: string
        default: []
      replaces:
        description: >-
          An existing container or systemd service that this container replaces, such as nginx.service. It is stopped
          and disabled once, before this container first starts on a host. A replaced container is kept with the suffix
          ".before", so you can start it again.
        type: string
        required: false
      podman_arguments:
        description: >-
          Additional arguments for podman run. A volume named here stays on the old host if the container moves.
        type: list
        entry_schema: string
        default: []
    attributes:
      image_id:
        description: The podman id of the running image.
        type: string
      network_addresses:
        description: The instance's addresses on `across_hosts` networks, by network node name.
        type: map
        entry_schema: string
    capabilities:
      enterable: Enterable
    requirements:
    - port:
        description: >-
          The host ports that are published to the container. If the program listens on a different port, set the
          relationship's property `inside`.
        capability: Reservable
        node: Port
        relationship: Reserves
        count_range: [ 0, UNBOUNDED ]
    - directory:
        description: >-
          The directories that the container uses. The relationship's property `inside` sets the path in the container.
          Files written anywhere else are lost at each restart.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]
    - pod:
        description: The pod in which the container runs. The container then uses the pod's ports and networks.
        capability: Enterable
        node: Pod
        relationship: Inside
        count_range: [ 0, 1 ]
    - network:
        description: The networks to join. Defaults to podman's default network.
        capability: Usable
        node: Network
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]

  Pod:
    description: >-
      A group of containers on one host that share a network namespace and reach each other at localhost. They stop and
      restart with the pod. A changed container restarts alone.
    derived_from: Workload
    properties:
      aliases:
        description: Additional DNS names for containers on the same networks, besides the node's name.
        type: list
        entry_schema: string
        default: []
      podman_arguments:
        description: Additional arguments for podman pod create.
        type: list
        entry_schema: string
        default: []
    attributes:
      network_addresses:
        description: The instance's addresses on `across_hosts` networks, by network node name.
        type: map
        entry_schema: string
    capabilities:
      enterable: Enterable
    requirements:
    - network:
        description: The networks to join. Defaults to podman's default network.
        capability: Usable
        node: Network
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]

  Network:
    description: >-
      A podman network. Its containers reach each other by node name. They all run on one host, unless `across_hosts` is
      set.
    metadata:
      khutulun.follows: host
      khutulun.content: none
      khutulun.hosts: one
    properties:
      subnet:
        description: >-
          The network's subnet, such as 10.78.0.0/24. If omitted, podman chooses a subnet. Podman cannot modify a
          network, so rename the node to change `subnet`, `internal` or `across_hosts`.
        type: string
        required: false
      across_hosts:
        description: >-
          Whether the network's containers may run on several hosts. This needs root, podman 4.6 or newer, and a
          `subnet` such as 10.78.0.0/16, of which each host gets 256 addresses. A container can resolve only the nodes
          that it requires. Traffic between hosts is not encrypted.
        type: boolean
        default: false
      internal:
        description: Whether the network's containers can reach only each other, with no outside access.
        type: boolean
        default: false
      isolated:
        description: >-
          Whether containers of other networks can reach the network's containers only through published ports. Defaults
          to true in a confined namespace, and otherwise to false.
        type: boolean
        required: false
    attributes:
      network_name:
        description: The network's name in podman.
        type: string
      unit:
        description: For an `across_hosts` network, the systemd unit that connects this host to the other hosts.
        type: string
    capabilities:
      usable: Usable

  Elsewhere:
    description: >-
      A reference to a node of another service in the same namespace. The other template must allow this by adding the
      following to that node: capabilities: { connectable: { directives: [ internal, external ] } }
    properties:
      service:
        description: The name of the other service.
        type: string
      node:
        description: The node's name in the other service's template.
        type: string
    capabilities:
      connectable: Connectable
