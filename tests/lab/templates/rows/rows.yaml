tosca_definitions_version: tosca_2_0

description: >-
  A small database: it keeps each row that it is given in a plain directory, and answers once the row would survive a power
  loss.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    version:
      type: string
      default: one

  node_templates:
    port:
      type: Port
      properties:
        port: 7777

    data:
      type: Directory

    db:
      type: Process
      properties:
        command: [python3, -u, { $get_artifact: [SELF, program] }]
        environment:
          DATA: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
          VERSION: { $get_input: version }
      artifacts:
        program:
          type: Script
          file: rows.py
      requirements:
        - port: port
        - directory: data

  policies:
    - many:
        type: Redundancy
        targets: [db]
        properties: { min: 1, max: 1 }
    # The client runs on h1, which never loses power.
    - away:
        type: Placement
        targets: [db]
        properties: { hosts: [h2, h3] }
    - calm:
        type: Update
        targets: [db]
    - answers:
        type: HealthCheck
        targets: [db]
