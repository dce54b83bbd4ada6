tosca_definitions_version: tosca_2_0

description: An application that writes rows. Its health check queries the database.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    site: { type: string }
    replicas: { type: integer }
    version: { type: string, default: one }
    role: { type: string, default: blue }
    password: { type: string, default: blue-1, metadata: { khutulun.secret: false } }

  node_templates:
    db: { type: Elsewhere, properties: { service: db, node: primary } }
    http: { type: Port, properties: { sites: [{ $get_input: site }], open_to: [connections] } }
    web:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }]
        drain_timeout: 60 s # The default of 10 s can expire on a busy test machine.
        auto_environment: true
        environment:
          VERSION: { $get_input: version }
          PGHOST: "{{DB_HOST}}"
          PGPORT: "{{DB_PORT}}"
          PGDATABASE: app
          PGUSER: { $get_input: role }
          PGPASSWORD: { $get_input: password }
          PGCHANNELBINDING: require
      artifacts:
        program: { type: Script, file: web.py }
      requirements:
        - port: http
        - connection: db

  policies:
    - many: {
        type: Redundancy,
        targets: [web],
        properties: { min: 1, max: { $get_input: replicas } },
      }
    - apart: { type: Scattering, targets: [web] }
    - answers:
        type: HealthCheck
        targets: [web]
        properties: { path: /health, interval: 5 s, timeout: 5 s, start: 20 s }
