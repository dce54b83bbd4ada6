tosca_definitions_version: tosca_2_0
description: A web server and a gRPC server, whose sites use every setting. The scenario adds web.py.
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    office: { type: string }
  node_templates:
    http:
      type: Port
      properties:
        open_to: [connections]
        sites: ["*.apps.example.org"]
        site_settings:
          example.org: { certificate: tls, hsts_seconds: 600, compress: true }
          example.org/admin: { allow: [{ $get_input: office }] }
          example.org/staff: { login: staff, strip_prefix: true }
          www.example.org: { redirect: example.org }
    web:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }, shop]
        auto_environment: true
      artifacts:
        program: { type: File, file: web.py }
      requirements: [{ port: http }]
    rpc: { type: Port, properties: { site_settings: { rpc.example.org: { http2: true } } } }
    echo:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }]
        auto_environment: true
      artifacts:
        program: { type: File, file: echo.py }
      requirements: [{ port: rpc }]
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { min: 2 } }
    - answers: { type: HealthCheck, targets: [web], properties: { path: / } }
