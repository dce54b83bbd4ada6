tosca_definitions_version: tosca_2_0

description: The capabilities that nodes offer to other nodes.

imports:
- { profile: org.khutulun:1.0, namespace: khutulun }
- data.yaml

capability_types:

  Node:
    description: >-
      The basic capability of any node. A node that requires it starts after the provider and stops before it.
    derived_from: khutulun:Feature

  Container:
    description: Hosts other nodes.
    derived_from: khutulun:Feature

  Compute:
    description: Hosts software. On a `Compute` node, the properties select a host of the cluster.
    derived_from: Container
    properties:
      num_cpus:
        description: The number of CPUs to reserve on the host.
        type: integer
        required: false
        validation: { $greater_or_equal: [ $value, 1 ] }
      cpu_frequency:
        description: Has no effect on host selection.
        type: scalar-unit.frequency
        required: false
      disk_size:
        description: Has no effect on host selection.
        type: scalar-unit.size
        required: false
      mem_size:
        description: The memory to reserve on the host.
        type: scalar-unit.size
        required: false

  Endpoint:
    description: A network endpoint.
    derived_from: khutulun:Feature
    properties:
      protocol: { type: string, default: tcp }
      port: { type: PortDef, required: false }
      secure: { type: boolean, default: false }
      url_path: { type: string, required: false }
      port_name: { type: string, required: false }
      network_name: { type: string, default: PRIVATE }
      initiator:
        type: string
        default: source
        validation: { $valid_values: [ $value, [ source, target, peer ] ] }
      ports: { type: map, entry_schema: PortSpec, required: false }
    attributes:
      ip_address:
        description: The address of the node's host.
        type: string
        default: { $get_attribute: [ SELF, address ] }

  Endpoint.Public:
    description: A public network endpoint.
    derived_from: Endpoint
    properties:
      network_name: { default: PUBLIC }
      floating: { type: boolean, default: false }
      dns_name: { type: string, required: false }

  Endpoint.Admin:
    description: A network endpoint for administration.
    derived_from: Endpoint
    properties:
      secure: { default: true }

  Endpoint.Database:
    description: The network endpoint of a database.
    derived_from: Endpoint

  Attachment:
    description: Storage that can be attached to a `Compute`.
    derived_from: khutulun:Feature

  OperatingSystem:
    description: The operating system of a `Compute`. The properties select a host of the cluster.
    properties:
      architecture: { description: "Such as x86_64 or aarch64.", type: string, required: false }
      type: { description: Always linux., type: string, required: false }
      distribution: { description: "Such as debian or fedora, or an entry of the host's ID_LIKE.", type: string, required: false }
      version: { description: Has no effect on host selection., type: version, required: false }

  Scalable:
    description: The number of instances. Use a `Redundancy` policy of org.khutulun:1.0 instead.
    properties:
      min_instances: { type: integer, default: 1 }
      max_instances: { type: integer, default: 1 }
      default_instances: { type: integer, required: false }

  Network:
    description: A network that provides addresses.

  Bindable:
    description: Allows a `Port` to be bound to the node.
    derived_from: Node

  Linkable:
    description: Allows a `Port` to be linked to the node.
    derived_from: Node
