tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    look:
      type: Process
      properties:
        command: [/usr/bin/look]
        # lost: OnBootSec=5min: a job supports only calendar schedules
        # differs: the job runs on the schedule *:0/15 instead of 15min after its last run
        schedule: "*:0/15"
        # as in the unit; without this line, the service's own user in a sandbox
        user: root
