tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    RELEASE: { type: string }
  node_templates:
    http: { type: Port, properties: { sites: [api.example.org], open_to: [connections] } }
    web:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }]
        auto_environment: true
        environment: { RELEASE: { $get_input: RELEASE } }
        secrets: { TOKEN_FILE: token }
      artifacts:
        program: { type: Script, file: server.py }
      requirements:
        - port: http
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { min: 1, max: 2 } }
    - listening: { type: HealthCheck, targets: [web], properties: { port: http } }
