tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    host: { type: string }
  node_templates:
    data: { type: Directory, properties: { path: /srv/extra, content: scratch } }
    writer:
      type: Process
      properties: { command: [sleep, infinity] }
      requirements: [{ directory: data }]
  policies:
    - pinned: { type: Placement, targets: [writer], properties: { hosts: [{ $get_input: host }] } }
