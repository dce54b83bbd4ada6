tosca_definitions_version: tosca_2_0

description: Two processes without a sandbox, which doctor must report.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    admin:
      type: Process
      properties: { command: [sleep, infinity] }

    app:
      type: Process
      properties: { command: [sleep, infinity], user: nobody }
