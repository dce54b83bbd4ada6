tosca_definitions_version: tosca_2_0

description: Types that exist only for compatibility. They do nothing beyond running their scripts.

imports:
- { profile: org.khutulun:1.0, namespace: khutulun }
- data.yaml
- capabilities.yaml
- relationships.yaml
- nodes.yaml

artifact_types:

  Root:
    description: The base type of all artifacts.
    derived_from: khutulun:File

  File:
    description: A file that comes with the template.
    derived_from: Root

  Deployment:
    description: An artifact that is installed.
    derived_from: Root

  Deployment.Image:
    description: A self-contained image of an application or system.
    derived_from: Deployment

  Deployment.Image.VM:
    description: An image of a virtual machine.
    derived_from: Deployment.Image

  Implementation:
    description: An artifact that implements an operation.
    derived_from: Root

  Implementation.Bash:
    description: A script for bash.
    derived_from: Implementation
    mime_type: application/x-sh
    file_ext: [ sh ]

  Implementation.Python:
    description: A script for Python 3.
    derived_from: Implementation
    mime_type: application/x-python
    file_ext: [ py ]

node_types:

  Container.Runtime:
    description: A container runtime.
    derived_from: SoftwareComponent
    capabilities:
      host: Compute
      scalable: Scalable

  Container.Application:
    description: >-
      A containerized application that the node's scripts start. To let Khutulun run the container, use `Container` of
      org.khutulun:1.0.
    derived_from: Root
    requirements:
    - host: { capability: Compute, node: Container.Runtime, relationship: HostedOn }

  Network:
    description: A network. Khutulun does not create it, but the node's scripts can.
    derived_from: Root
    properties:
      ip_version: { type: integer, default: 4, validation: { $valid_values: [ $value, [ 4, 6 ] ] } }
      cidr: { type: string, required: false }
      start_ip: { type: string, required: false }
      end_ip: { type: string, required: false }
      gateway_ip: { type: string, required: false }
      network_name: { type: string, required: false }
      network_id: { type: string, required: false }
      segmentation_id: { type: string, required: false }
      network_type: { type: string, required: false }
      physical_network: { type: string, required: false }
      dhcp_enabled: { type: boolean, default: false }
    capabilities:
      link: Linkable

  Port:
    description: >-
      The interface between a `Compute` and a `Network`. Khutulun does not create it, but the node's scripts can.
    derived_from: Root
    properties:
      ip_address: { type: string, required: false }
      order: { type: integer, default: 0 }
      is_default: { type: boolean, default: false }
      ip_range_start: { type: string, required: false }
      ip_range_end: { type: string, required: false }
    requirements:
    - link: { capability: Linkable, relationship: LinksTo }
    - binding: { capability: Bindable, relationship: BindsTo }

  LoadBalancer:
    description: A load balancer that the node's scripts set up.
    derived_from: Root
    properties:
      algorithm: { type: string, required: false }
    capabilities:
      client: Endpoint.Public
    requirements:
    - application:
        capability: Endpoint
        relationship: RoutesTo
        count_range: [ 0, UNBOUNDED ]

group_types:

  Root:
    description: A group of related nodes.
    members: [ Root ]

policy_types:

  Placement:
    description: Has no effect. Use the policies of org.khutulun:1.0.

  Scaling:
    description: Has no effect. Use the policies of org.khutulun:1.0.

  Update:
    description: Has no effect. Use the policies of org.khutulun:1.0.

  Performance:
    description: Has no effect. Use the policies of org.khutulun:1.0.
