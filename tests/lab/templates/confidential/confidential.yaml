tosca_definitions_version: tosca_2_0

description: Each kind of workload with a secret input in a variable, and replicas that read a secret.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    password: { type: string, metadata: { khutulun.secret: true } }
  node_templates:
    web:
      type: Process
      properties:
        # The program exits on SIGUSR1, and prints its passwords as it fails.
        command:
          - sh
          - -c
          - |
              trap 'echo "denied: $STORED and $PASSWORD"; exit 1' USR1
              case $STORED in *-wrong) kill -USR1 $$ ;; esac
              while :; do sleep 1; done
        restart: "no"
        environment: { PASSWORD: { $get_input: password } }
        secret_values: { STORED: stored }
    nightly:
      type: Process
      properties:
        command: ["true"]
        schedule: by-hand
        environment: { PASSWORD: { $get_input: password } }
    box:
      type: Container
      properties:
        image: localhost/web:one
        pull: never
        environment: { PASSWORD: { $get_input: password } }
    inner:
      type: Process
      properties:
        command: [sh, -c, 'printf %s "$INNER$LINES" > /inner; exec sleep 100000']
        environment: { INNER: { $get_input: password }, LINES: "\nsecond line" }
      requirements:
        - inside: box
  outputs:
    url: { value: { $concat: ["db://shop:", { $get_input: password }, "@db"] } }
  policies:
    - two:
        type: Redundancy
        targets: [web]
        properties: { min: 2, max: 2 }
