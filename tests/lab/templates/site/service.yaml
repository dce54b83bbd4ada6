tosca_definitions_version: tosca_2_0
description: A web server with sites, which reports what it receives from the front.
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    sites: { type: list, entry_schema: string }
    text: { type: string }
    replicas: { type: integer, default: 1 }
  node_templates:
    http: { type: Port, properties: { sites: { $get_input: sites } } }
    web:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }, { $get_input: text }]
        auto_environment: true
      artifacts:
        program: { type: File, file: web.py }
      requirements: [{ port: http }]
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { min: { $get_input: replicas } } }
    - answers: { type: HealthCheck, targets: [web], properties: { path: / } }
