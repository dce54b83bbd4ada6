tosca_definitions_version: tosca_2_0

description: Three replicas of an application that writes rows. Their health check queries the database.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    version: { type: string, default: one }
    role: { type: string, default: blue }
    password: { type: string, default: blue-1 }

  node_templates:
    db: { type: Elsewhere, properties: { service: db, node: db } }
    http: { type: Port }
    web:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }]
        drain_timeout: 60 s # The default of 10 s can expire on a busy test machine.
        environment:
          PORT: { $text: [{ $get_attribute: [http, port] }] }
          VERSION: { $get_input: version }
          PGHOST: { $get_attribute: [SELF, RELATIONSHIP, connection, address] }
          PGPORT: { $text: [{ $get_attribute: [SELF, RELATIONSHIP, connection, port] }] }
          PGUSER: { $get_input: role }
          PGPASSWORD: { $get_input: password }
      artifacts:
        program: { type: Script, file: web.py }
      capabilities: { connectable: { directives: [internal, external] } }
      requirements:
        - port: http
        - connection: db

  policies:
    - many: { type: Redundancy, targets: [web], properties: { min: 2, max: 3 } }
    - apart: { type: Scattering, targets: [web] }
    - answers:
        type: HealthCheck
        targets: [web]
        properties: { path: /health, interval: 3 s, timeout: 5 s, start: 20 s }
