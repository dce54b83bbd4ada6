tosca_definitions_version: tosca_2_0

description: One process on each of three hosts that writes a heartbeat five seconds after its start.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    version:
      type: string
      default: one

  node_templates:
    web:
      type: Process
      properties:
        command: [sh, { $get_artifact: [SELF, beat] }]
        environment:
          BEATS: /mnt/lab/beats
          VERSION: { $get_input: version }
      artifacts:
        beat:
          type: Script
          file: beat.sh

  policies:
    - many:
        type: Redundancy
        targets: [web]
        properties: { min: 2, max: 3 }
    - apart:
        type: Scattering
        targets: [web]
    - calm:
        type: Update
        targets: [web]
    - beats:
        type: HealthCheck
        targets: [web]
        properties:
          # Ignore the last heartbeat of a previous process.
          command:
            - sh
            - -c
            - >-
                for beat in $(find /mnt/lab/beats -name "$(hostname).*" -newermt '-4 seconds');
                do kill -0 ${beat##*.} && exit; done; exit 1
          interval: 1 s
          start: 30 s
