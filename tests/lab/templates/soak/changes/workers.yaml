tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    seconds: { type: string }
  node_templates:
    worker: { type: Process, properties: { command: [sleep, { $get_input: seconds }] } }
  policies:
    - replicas: { type: Redundancy, targets: [worker], properties: { min: 2 } }
