tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    counter:
      type: Process
      properties:
        command: [/usr/bin/env, python3, -c, print(1)]
        # as in the unit; without this line, the service's own user in a sandbox
        user: root
