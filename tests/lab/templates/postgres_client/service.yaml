tosca_definitions_version: tosca_2_0

description: A client of library/postgres that writes rows, each on a new connection, and records the acknowledged rows.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    role: { type: string, default: app }
    secret: { type: string, default: postgres-password, metadata: { khutulun.secret: false } }
    hosts: { type: list, entry_schema: string, default: [] }

  node_templates:
    db: { type: Elsewhere, properties: { service: db, node: primary } }
    writer:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }, /mnt/lab/acknowledged]
        auto_environment: true
        environment:
          PGHOST: "{{DB_HOST}}"
          PGPORT: "{{DB_PORT}}"
          PGDATABASE: app
          PGUSER: { $get_input: role }
          PGCHANNELBINDING: require
        secret_values: { PGPASSWORD: { $get_input: secret } }
        settings: { ReadWritePaths: /mnt/lab/acknowledged }
      artifacts:
        program: { type: File, file: writer.py }
      requirements: [{ connection: db }]

  policies:
    - where: { type: Placement, targets: [writer], properties: { hosts: { $get_input: hosts } } }
