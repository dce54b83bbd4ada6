tosca_definitions_version: tosca_2_0

description: The relationships between nodes. Each of them determines the start and stop order.

imports:
- { profile: org.khutulun:1.0, namespace: khutulun }
- data.yaml
- capabilities.yaml

interface_types:

  Lifecycle.Standard:
    description: The lifecycle scripts of a node.
    derived_from: khutulun:Lifecycle.Standard

  Relationship.Configure:
    description: The lifecycle scripts of a relationship.
    derived_from: khutulun:Relationship.Configure

relationship_types:

  Root:
    description: The base type of all relationships.
    derived_from: khutulun:Dependency
    interfaces:
      Configure:
        description: Scripts that run before the source starts, once both ends exist, and after the source has stopped.
        type: Relationship.Configure

  DependsOn:
    description: The source starts after the target is ready, and stops before the target.
    derived_from: Root

  HostedOn:
    description: The source runs on the target's host, with one instance for each instance of the target.
    derived_from: Root
    metadata:
      khutulun.follows: target
    valid_capability_types: [ Container ]

  ConnectsTo:
    description: The source connects to the target.
    derived_from: Root
    properties:
      credential: { type: Credential, required: false }
    valid_capability_types: [ Endpoint ]

  AttachesTo:
    description: The source uses the target as storage.
    derived_from: Root
    properties:
      location:
        type: string
        validation: { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }
      device: { type: string, required: false }
    valid_capability_types: [ Attachment ]

  LinksTo:
    description: A `Port` is connected to a `Network`.
    derived_from: DependsOn
    valid_capability_types: [ Linkable ]

  BindsTo:
    description: A `Port` belongs to a `Compute`.
    derived_from: DependsOn
    valid_capability_types: [ Bindable ]

  RoutesTo:
    description: The source forwards traffic to the target.
    derived_from: ConnectsTo
    valid_capability_types: [ Endpoint ]
