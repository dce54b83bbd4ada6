tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    # The program forks into the background.
    web:
      type: Process
      properties:
        command: [sh, -c, "sleep 100000 &"]
        restart: always
