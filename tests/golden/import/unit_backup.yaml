tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    backup:
      type: Process
      description: Backup of the office
      properties:
        command: [/usr/bin/borg, create, "/mnt/nas/borg::{now}", /srv]
        # lost: RandomizedDelaySec= in [Timer] is not supported
        schedule: "*-*-* 03:15"
        # differs: the job is retried at most 3 times instead of until it succeeds
        retries: 3
        retry_delay: 30 s
        time_limit: 3 h
        # as in the unit; without this line, the service's own user in a sandbox
        user: root
