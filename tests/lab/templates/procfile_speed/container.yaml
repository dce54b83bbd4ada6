# The template that "khutulun import" writes for the Procfile, with a Container instead of the Process.
tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    site: { type: string }
  node_templates:
    http: { type: Port, properties: { sites: [{ $get_input: site }] } }
    web:
      type: Container
      properties: { environment: { NODE_ENV: production, PORT: "8080" } }
      artifacts:
        context: { type: Folder, file: container }
      requirements:
        - port: { node: http, relationship: { properties: { inside: 8080 } } }
  policies:
    - health: { type: HealthCheck, targets: [web], properties: { port: http } }
