tosca_definitions_version: tosca_2_0

description: An idle process.

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    app: { type: Process, properties: { command: [sleep, infinity] } }
