tosca_definitions_version: tosca_2_0

description: What runs in something, and what it runs in.

metadata:
  khutulun.added: [ Archive, PrivateFile, Container, Containerfile, Elsewhere, Network, Pod ]

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- nodes.yaml

artifact_types:

  Archive:
    description: >-
      A tar or zip archive. It is unpacked on the host, and $get_artifact gives the folder. The folder goes with the archive:
      what a program writes is to be in a Directory.
    derived_from: File
    metadata:
      khutulun.unpacked: true
    properties:
      strip:
        description: How many leading folders are left out of each path, as tar does with --strip-components.
        type: integer
        default: 0
        validation: { $greater_or_equal: [ $value, 0 ] }

  PrivateFile:
    description: A file of a Process or a Container that other users cannot read. It belongs to the user of a Process, or to root.
    derived_from: File
    properties:
      mode:
        description: Permission bits, as chmod takes them.
        type: string
        default: "0600"
        validation: { $matches: [ $value, "^[0-7]{3,4}$" ] }

  Containerfile:
    description: What an image is built from, as the artifact `containerfile` of a Container. A File does as well, without options.
    derived_from: File
    properties:
      target:
        description: The stage that is built; the last one where left out.
        type: string
        required: false
      arguments:
        description: Values for its ARG lines. They stay in the image, where who has it can read them.
        type: map
        entry_schema: string
        default: {}

node_types:

  Container:
    description: >-
      A container that podman runs, as a systemd unit that an administrator could have written. Its image is pulled from a
      registry; or it comes with the template as the artifact `image`, a file that podman save made; or it is built from the
      artifact `containerfile`, which can copy the node's other artifacts of the same folder.
    derived_from: Workload
    properties:
      image:
        description: >-
          The image, with its registry, such as registry.example.org/web:1; where it comes with the template, its name in that file.
          It may be left out where there is a containerfile.
        type: string
        required: false
      pull:
        description: >-
          When to pull the image: if the host lacks it (missing), also when Khutulun restarts the instance (always), or never.
        type: string
        default: missing
        validation: { $valid_values: [ $value, [ missing, always, never ] ] }
      registry_login:
        description: >-
          The name of a secret with the login for the registry: the file that podman login --authfile FILE writes.
        type: string
        required: false
      entrypoint:
        description: What is run in place of the image's entrypoint, word by word.
        type: list
        entry_schema: string
        required: false
      command:
        description: >-
          What to run, word by word, after the entrypoint if there is one; the image's own command where left out. No shell reads it.
        type: list
        entry_schema: string
        default: []
      environment:
        description: Variables for the program.
        type: map
        entry_schema: string
        default: {}
      environment_files:
        description: Files with variables, a NAME=VALUE on each line; names of artifacts, or absolute paths on the host.
        type: list
        entry_schema: string
        default: []
      files:
        description: >-
          Single files that the program can read: a path in the container to the name of an artifact, or an absolute path on the
          host.
        type: map
        entry_schema: string
        default: {}
      reload_signal:
        description: >-
          The signal upon which its main process reads the rendered files among `files` again, such as USR2 for haproxy in master mode and
          HUP for nginx. Without one it is restarted when they change.
        type: string
        required: false
        validation: { $valid_values: [ $value, [ HUP, USR1, USR2 ] ] }
      working_directory:
        description: Where the program starts; an absolute path in the container.
        type: string
        required: false
      user:
        description: The user that the program runs as, and its group after a colon; by number, or by a name that the image knows.
        type: string
        required: false
      host_network:
        description: Whether it has the network of its host. It then listens on its reserved ports itself.
        type: boolean
        default: false
      devices:
        description: Devices of the host that it may use, such as /dev/dri.
        type: list
        entry_schema: string
        default: []
      labels:
        description: Labels of the container, for podman ps --filter and the like.
        type: map
        entry_schema: string
        default: {}
      add_capabilities:
        description: Linux capabilities that it has besides the usual ones, such as NET_ADMIN.
        type: list
        entry_schema: string
        default: []
      drop_capabilities:
        description: Usual Linux capabilities that it does without; ALL for all.
        type: list
        entry_schema: string
        default: []
      mesh:
        description: >-
          Whether it may ask what its requirements lead to, and change inputs of its service that a Control policy names. The variable
          KHUTULUN_MESH has the path of a Unix socket for that, which every user in the container can open.
        type: boolean
        required: false
      aliases:
        description: Other names by which containers on the same networks find it, besides that of its node.
        type: list
        entry_schema: string
        default: []
      replaces:
        description: >-
          A container of the host whose place it takes, or a service, such as nginx.service. Before the first start on a host that is
          stopped for good there, once. The container is kept, with ".before" after its name, so that it can be started again.
        type: string
        required: false
      podman_arguments:
        description: >-
          Whatever else podman run takes, word by word. A volume that it names stays on its host when the container moves.
        type: list
        entry_schema: string
        default: []
    attributes:
      image_id:
        description: The digest by which podman knows the image that runs.
        type: string
      network_addresses:
        description: Its addresses on networks that are `across_hosts`, by the names of their nodes.
        type: map
        entry_schema: string
    capabilities:
      enterable: Enterable
    requirements:
    - port:
        description: >-
          Ports of the host that lead to it. Where the program listens on another one in the container, the relationship's
          property `inside` names that.
        capability: Reservable
        node: Port
        relationship: Reserves
        count_range: [ 0, UNBOUNDED ]
    - directory:
        description: >-
          Directories that it uses. The relationship's property `inside` says where they are in the container. What the program writes
          elsewhere is lost at each restart.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]
    - pod:
        description: The pod that it runs in. Its ports and networks are then those of the pod.
        capability: Enterable
        node: Pod
        relationship: Inside
        count_range: [ 0, 1 ]
    - network:
        description: Networks that it is on; podman's own one where there are none.
        capability: Usable
        node: Network
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]

  Pod:
    description: >-
      Containers that have their network in common and reach each other at localhost. They are on one host, and stop and restart with
      their pod; one that is changed restarts alone.
    derived_from: Workload
    properties:
      aliases:
        description: Other names by which containers on the same networks find it, besides that of its node.
        type: list
        entry_schema: string
        default: []
      podman_arguments:
        description: Whatever else podman pod create takes, word by word.
        type: list
        entry_schema: string
        default: []
    attributes:
      network_addresses:
        description: Its addresses on networks that are `across_hosts`, by the names of their nodes.
        type: map
        entry_schema: string
    capabilities:
      enterable: Enterable
    requirements:
    - network:
        description: Networks that it is on; podman's own one where there are none.
        capability: Usable
        node: Network
        relationship: Uses
        count_range: [ 0, UNBOUNDED ]

  Network:
    description: >-
      A network of podman. Containers on it find each other by the names of their nodes, and are all on one host, unless it is
      `across_hosts`.
    metadata:
      khutulun.follows: host
      khutulun.content: none
      khutulun.hosts: one
    properties:
      subnet:
        description: >-
          Its addresses, such as 10.78.0.0/24; podman chooses where left out. To change it, `internal` or `across_hosts`, rename the
          node: podman cannot change a network.
        type: string
        required: false
      across_hosts:
        description: >-
          Whether its containers may be on several hosts. It then needs a `subnet` such as 10.78.0.0/16, of which each host gets 256
          addresses, and root with podman 4.6 or newer. A container finds those by name that it requires. Nothing is encrypted
          between the hosts.
        type: boolean
        default: false
      internal:
        description: Whether its containers reach each other only, and nothing outside.
        type: boolean
        default: false
    attributes:
      network_name:
        description: What podman calls it.
        type: string
      unit:
        description: Where it is `across_hosts`, the unit that joins this host's part to the others.
        type: string
    capabilities:
      usable: Usable

  Elsewhere:
    description: >-
      A node of another service of the same namespace. Its template has to allow that, by this at the node there:
      capabilities: { connectable: { directives: [ internal, external ] } }
    properties:
      service:
        description: The name of the other service.
        type: string
      node:
        description: The name of the node in its template.
        type: string
    capabilities:
      connectable: Connectable
