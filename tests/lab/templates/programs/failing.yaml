tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    # The program always fails, because its prerequisite never exists.
    web:
      type: Process
      properties:
        command: [sh, -c, "sleep 2; echo cannot reach the database; exit 1"]
