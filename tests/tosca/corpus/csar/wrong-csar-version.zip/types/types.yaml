tosca_definitions_version: tosca_2_0

capability_types:
  Host:
    properties:
      slots: { type: integer, default: 4 }
  Link: {}
relationship_types:
  HostedOn: {}
  LinksTo: {}
node_types:
  Machine:
    properties:
      label: { type: string, default: none }
    capabilities:
      host: Host
  Program:
    properties:
      port: { type: integer, default: 80 }
    requirements:
    - host:
        capability: Host
        node: Machine
        relationship: HostedOn
        count_range: [ 1, 2 ]
