tosca_definitions_version: tosca_2_0

description: PostgreSQL with two roles. The backup contains a dump, so the server keeps running.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    sql: { type: Port, properties: { port: 5433 } }
    data: { type: Directory, properties: { owner: postgres } }
    db:
      type: Process
      properties:
        command: [sh, { $get_artifact: [SELF, start] }]
        user: postgres
        environment:
          DATA: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
          PGHOST: /tmp
          PGPORT: "5433"
      artifacts:
        start: { type: Script, file: start.sh }
      capabilities: { connectable: { directives: [internal, external] } }
      requirements:
        - port: sql
        - directory: data

  policies:
    - away: { type: Placement, targets: [db], properties: { hosts: [h2, h3] } }
    - answers:
        type: HealthCheck
        targets: [db]
        properties: { command: [pg_isready, --host=127.0.0.1], timeout: 10 s }
    - nightly:
        type: Backup
        targets: [data]
        properties:
          to: /mnt/lab/backups
          password: backups
          schedule: by-hand
          before: [sh, -c, 'pg_dumpall --file="$DATA/dump.sql"']
