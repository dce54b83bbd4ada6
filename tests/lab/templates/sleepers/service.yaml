tosca_definitions_version: tosca_2_0

description: Idle processes on chosen hosts.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    version: { type: string, default: one }
    count: { type: integer, default: 1 }
    hosts: { type: list, entry_schema: string, default: [h2, h3] }

  node_templates:
    web:
      type: Process
      properties:
        command: [sleep, infinity]
        environment:
          VERSION: { $get_input: version }

  policies:
    - many:
        type: Redundancy
        targets: [web]
        properties: { min: { $get_input: count }, max: { $get_input: count } }
    - where:
        type: Placement
        targets: [web]
        properties: { hosts: { $get_input: hosts } }
