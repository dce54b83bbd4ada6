tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    prepare:
      type: Process
      properties:
        command: [/usr/bin/prepare, --all]
        # differs: the unit ran at every boot, but the job runs once for each deployed version
        schedule: once
        # as in the unit; without this line, the service's own user in a sandbox
        user: root
