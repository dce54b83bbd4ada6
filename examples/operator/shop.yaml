tosca_definitions_version: tosca_2_0

description: >-
  A client with two database replicas, and an operator that switches the client to the other replica if the primary fails.

imports:
- profile: org.khutulun:1.1

service_template:

  inputs:
    primary:
      description: The index of the database replica that the client uses.
      type: integer
      default: 0
      validation: { $valid_values: [ $value, [ 0, 1 ] ] }

  node_templates:

    sql: { type: Port }

    # The data directory, which pins each database replica to its host.
    rows: { type: Directory }

    # A web server stands in for the database.
    db:
      type: Process
      count: 2
      properties:
        command: [ python3, -m, http.server, "{{PORT}}", -d, "{{ROWS_DIR}}" ]
        auto_environment: true
      requirements:
      - port: sql
      - directory: rows

    web:
      type: Process
      properties:
        command: [ sleep, infinity ]
        auto_environment: true
      requirements:
      - connection: { node: [ db, { $get_input: primary } ] }

    operator:
      type: Process
      properties:
        command: [ python3, { $get_artifact: [ SELF, program ] } ]
        mesh: true
      artifacts:
        program: { type: Script, file: failover.py }
      requirements:
      - watch: [ db, 0 ]
      - watch: [ db, 1 ]

  policies:
  - switching: { type: Control, targets: [ operator ], properties: { inputs: [ primary ] } }
