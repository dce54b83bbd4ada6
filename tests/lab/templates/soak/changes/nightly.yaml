tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    host: { type: string }
  node_templates:
    nightly: { type: Process, properties: { command: ["true"], schedule: "*-*-* 12:00" } }
  policies:
    - pinned: { type: Placement, targets: [nightly], properties: { hosts: [{ $get_input: host }] } }
