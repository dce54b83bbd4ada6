tosca_definitions_version: tosca_2_0

description: Existing hosts, and the software that scripts set up on them.

metadata:
  khutulun.added: [ Root.address, Root.connection, Root.host, Root.outputs, Root.package, Root.standard ]

imports:
- { profile: org.khutulun:1.0, namespace: khutulun }
- data.yaml
- capabilities.yaml
- relationships.yaml

node_types:

  Root:
    description: >-
      The base type of all nodes. A node's operation scripts run on its host with the agent's privileges. A node without
      scripts does nothing.
    derived_from: khutulun:Software
    attributes:
      state:
        description: The node's lifecycle state, such as created, configured or started.
        type: string
      outputs: { description: "The outputs of the node's scripts, by name." }
      host: { description: The name of the node's host. }
      address: { description: The address of the node's host. }
    capabilities:
      feature: Node
    requirements:
    - dependency:
        description: The nodes that must be ready before the scripts run.
        capability: Node
        node: Root
        relationship: DependsOn
        count_range: [ 0, UNBOUNDED ]
    - connection: { count_range: [ 0, UNBOUNDED ] }
    - package: { count_range: [ 0, UNBOUNDED ] }
    interfaces:
      Standard:
        description: The node's lifecycle scripts.
        type: Lifecycle.Standard

  Abstract.Compute:
    description: A host of the cluster, like `Compute`.
    derived_from: Root
    capabilities:
      host: Compute

  Compute:
    description: >-
      A host of the cluster, selected by the properties of `host` and `os`. Khutulun does not create a machine for it,
      so a matching host must exist. Nodes that are hosted on it run on that host.
    derived_from: Abstract.Compute
    attributes:
      private_address:
        description: The address at which other hosts reach the host.
        type: string
        default: { $get_attribute: [ SELF, address ] }
      public_address:
        description: The same as `private_address`.
        type: string
        default: { $get_attribute: [ SELF, address ] }
    capabilities:
      endpoint: Endpoint.Admin
      os: OperatingSystem
      scalable: Scalable
      binding: Bindable
    requirements:
    - local_storage:
        capability: Attachment
        node: Storage.BlockStorage
        relationship: AttachesTo
        count_range: [ 0, UNBOUNDED ]

  SoftwareComponent:
    description: Software that its scripts install, start and stop.
    derived_from: Root
    properties:
      component_version: { type: version, required: false }
      admin_credential: { type: Credential, required: false }
    requirements:
    - host:
        description: The node that hosts this software. If omitted, the software is placed on any host.
        capability: Compute
        node: Compute
        relationship: HostedOn
        count_range: [ 0, 1 ]

  WebServer:
    description: A server that hosts web applications.
    derived_from: SoftwareComponent
    capabilities:
      data_endpoint: Endpoint
      admin_endpoint: Endpoint.Admin
      host: Compute

  WebApplication:
    description: An application on a web server.
    derived_from: Root
    properties:
      context_root: { type: string, required: false }
    capabilities:
      app_endpoint: Endpoint
    requirements:
    - host: { capability: Compute, node: WebServer, relationship: HostedOn }

  DBMS:
    description: A database server.
    derived_from: SoftwareComponent
    properties:
      root_password: { type: string, required: false }
      port: { type: integer, required: false }
    capabilities:
      host: Compute

  Database:
    description: A database of a `DBMS`.
    derived_from: Root
    properties:
      name: { type: string }
      port: { type: integer }
      user: { type: string, required: false }
      password: { type: string, required: false }
    capabilities:
      database_endpoint: Endpoint.Database
    requirements:
    - host: { capability: Compute, node: DBMS, relationship: HostedOn }

  Abstract.Storage:
    description: The base type of storage. Khutulun does not provision storage.
    derived_from: Root
    properties:
      size: { type: scalar-unit.size, default: 0 MB }

  Storage.BlockStorage:
    description: A disk. Khutulun does not provision it, but the node's scripts can.
    derived_from: Abstract.Storage
    properties:
      volume_id: { type: string, required: false }
      snapshot_id: { type: string, required: false }
    capabilities:
      attachment: Attachment

  Storage.ObjectStorage:
    description: An object store. Khutulun does not provision it, but the node's scripts can.
    derived_from: Abstract.Storage
    properties:
      name: { type: string }
      maxsize: { type: scalar-unit.size, required: false }
    capabilities:
      storage_endpoint: Endpoint
