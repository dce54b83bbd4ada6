tosca_definitions_version: tosca_2_0
description: Each program prints a checksum of the argument that contains the secret "odd".
imports:
  - profile: org.khutulun:1.1
dsl_definitions:
  argument: &argument { $concat: ["$$1 %n @secret:odd@ <", { $secret: odd }, ">"] }
  once: &once 'printf %s "$0" | md5sum'
  lasting: &lasting 'printf %s "$0" | md5sum; trap "exit 0" TERM; sleep 9999 & wait'
service_template:
  node_templates:
    redis:
      type: Process
      properties:
        command: [redis-server, --port, "6380", --save, "", --requirepass, { $secret: password }]
    process:
      type: Process
      properties: { command: [sh, -c, *lasting, *argument] }
    plain:
      type: Process
      properties: { command: [sh, -c, *lasting, *argument], sandbox: false }
    job:
      type: Process
      properties: { command: [sh, -c, *once, *argument], schedule: once, retries: 1 }
    box:
      type: Container
      properties: { image: "localhost/web:one", entrypoint: [sh, -c, *lasting, *argument] }
    inner:
      type: Process
      properties: { command: [sh, -c, *lasting, *argument] }
      requirements:
        - inside: box
    task:
      type: Container
      properties:
        image: localhost/web:one
        entrypoint: [sh, -c, *once, *argument]
        schedule: once
    pod:
      type: Pod
    member:
      type: Container
      properties: { image: "localhost/web:one", command: [sh, -c, *lasting, *argument] }
      requirements:
        - pod: pod
  policies:
    - redis-answers:
        type: HealthCheck
        targets: [redis]
        properties:
          command: [redis-cli, -e, -p, "6380", -a, { $secret: password }, ping]
          interval: 1 s
          timeout: 20 s
    - others-answer:
        type: HealthCheck
        targets: [plain, box, inner]
        properties:
          command: [sh, -c, 'test "${0#*<tiger}" != "$0"', *argument]
          interval: 2 s
          timeout: 20 s
