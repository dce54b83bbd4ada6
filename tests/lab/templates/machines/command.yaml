tosca_definitions_version: tosca_2_0

description: Two system containers that run a command. One command needs a moment to stop; the other has no signal handler.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    careful:
      type: SystemContainer
      properties:
        image: /srv/guests/one.tar
        command: [sh, -c, 'trap "sleep 1; echo saved; exit" TERM; echo up; sleep 9999 & wait']
    plain:
      type: SystemContainer
      properties: { image: /srv/guests/one.tar, command: [sleep, "9999"] }
