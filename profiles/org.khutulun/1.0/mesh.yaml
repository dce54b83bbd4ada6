tosca_definitions_version: tosca_2_0

description: Service discovery and trusted connections.

metadata:
  khutulun.added: [ Connections, Control, Trusted, TrustedConnections, TrustedFiles, TrustedWatch, Watch ]

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml

data_types:

  TrustedFiles:
    description: >-
      The paths of the files with which a node authenticates itself and verifies clients on Trusted connections.
    properties:
      certificate:
        description: The file with the node's certificate followed by its private key.
        type: string
      key:
        description: The file with only the private key.
        type: string
      authority:
        description: The file with the CA certificate for verifying clients.
        type: string
      revoked:
        description: The file with the revocation list, which includes clients whose relationship was removed.
        type: string

relationship_types:

  Connections:
    description: >-
      A connection to every replica of the target. The source starts after the replicas are ready, and skips failed
      replicas. `address` and `port` refer to the first replica.
    derived_from: Connection
    metadata:
      khutulun.leads_to: all

  Trusted:
    description: >-
      A connection with mutual TLS. Before the source starts, both ends receive certificate files that only their users
      can read. The attributes are the paths of the source's files. The target's paths are in its attribute `trusted`.
    derived_from: Connection
    attributes:
      certificate:
        description: The file with the source's certificate followed by its private key.
        type: string
      key:
        description: The file with only the private key.
        type: string
      authority:
        description: The file with the CA certificate for verifying the target.
        type: string
      name:
        description: The name in the target's certificate, which is the same for all replicas.
        type: string

  TrustedConnections:
    description: A Trusted connection to every replica of the target, like Connections.
    derived_from: Trusted
    metadata:
      khutulun.leads_to: all

  Watch:
    description: >-
      The source receives the addresses of all replicas of the target. Neither node waits for the other to start.
    metadata:
      khutulun.leads_to: all
    properties:
      port_name:
        description: The name of the target's Port node. Optional if the target reserves only one port.
        type: string
        required: false
    attributes:
      endpoints:
        description: The ADDRESS:PORT of each replica.
        type: list
        entry_schema: string
    valid_capability_types: [ Feature ]

  TrustedWatch:
    description: >-
      A Watch with the certificate files of a Trusted connection. If a node watches itself, its certificate is valid for
      both a client and a server, so that the replicas can authenticate each other.
    derived_from: Watch
    attributes:
      certificate:
        description: The file with the source's certificate followed by its private key.
        type: string
      key:
        description: The file with only the private key.
        type: string
      authority:
        description: The file with the CA certificate for verifying the target.
        type: string
      name:
        description: The name in the target's certificate, which is the same for all replicas.
        type: string

policy_types:

  Control:
    description: >-
      Allows the targets to change the listed inputs of their service at run time, within the inputs' validation, and to
      deploy child services from the listed templates. Targets are Processes with the property `mesh`.
    properties:
      inputs:
        description: The names of the inputs that the targets may change. Each input needs a value, such as a default.
        type: list
        entry_schema: string
        required: false
      services:
        description: The registered templates that the targets may deploy. A child service is deleted with its parent.
        type: list
        entry_schema: string
        required: false
      every:
        description: >-
          The minimum interval between two changes that programs make to an input or a child service. The interval grows
          if programs undo each other's changes.
        type: Duration
        default: 10 s
        validation: { $greater_or_equal: [ $value, 1 s ] }
