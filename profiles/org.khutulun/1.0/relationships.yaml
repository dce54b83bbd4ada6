tosca_definitions_version: tosca_2_0

description: The relationships between nodes. Each of them determines the start and stop order.

metadata:
  khutulun.added: [ Connection.endpoints, Dependency.configure, Reserves.inside, Uses.inside, Uses.read_only, Inside ]

imports:
- capabilities.yaml
- operations.yaml

relationship_types:

  Dependency:
    description: The source starts after the target is ready, and stops before the target.
    interfaces:
      configure:
        description: Scripts that run before the source starts, once both ends exist, and after the source has stopped.
        type: Relationship.Configure

  Connection:
    description: The source connects to a port that the target has reserved. The attributes hold the address and port.
    derived_from: Dependency
    properties:
      port_name:
        description: The name of the target's Port node. Optional if the target reserves only one port.
        type: string
        required: false
    attributes:
      address:
        description: The address at which the source reaches the target.
        type: string
      port:
        description: The port on which the target listens.
        type: integer
      endpoints:
        description: The target's ADDRESS:PORT. A connection to several replicas has one entry for each.
        type: list
        entry_schema: string
    valid_capability_types: [ Connectable ]

  Reserves:
    description: >-
      The source reserves the target exclusively, on the same host. Each instance of the source gets its own target.
    derived_from: Dependency
    properties:
      inside:
        description: The port on which the program listens inside its container. Defaults to the reserved port.
        type: integer
        required: false
    valid_capability_types: [ Reservable ]

  Uses:
    description: The target is provided on every host on which the source runs.
    derived_from: Dependency
    properties:
      inside:
        description: The directory's absolute path in the container. Defaults to its path on the host.
        type: string
        required: false
      read_only:
        description: Whether the directory is mounted read-only in the container.
        type: boolean
        required: false
    valid_capability_types: [ Usable ]

  Inside:
    description: >-
      The source runs inside the target. It has one instance for each instance of the target, with the same index and
      host.
    derived_from: Dependency
    metadata:
      khutulun.follows: target
    valid_capability_types: [ Enterable ]
