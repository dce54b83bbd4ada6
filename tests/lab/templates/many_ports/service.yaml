tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    open: { type: Port, properties: { open_to: [all] } }
    program:
      type: Process
      count: 6
      properties: { command: [sleep, infinity] }
      requirements: [{ port: open }]
