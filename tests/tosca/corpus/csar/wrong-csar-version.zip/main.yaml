tosca_definitions_version: tosca_2_0
description: a two-node service
imports:
- types/types.yaml
service_template:
  node_templates:
    machine: { type: Machine }
    program:
      type: Program
      requirements:
      - host: machine
