tosca_definitions_version: tosca_2_0

description: A program that crashes at each start, with a long restart delay. Its child keeps the unit deactivating for a second.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    web:
      type: Process
      properties:
        command: [sh, -c, 'trap "" TERM; sleep 2 & sleep 1; exit 7']
        restart_delay: 16 s
