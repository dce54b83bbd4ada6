tosca_definitions_version: tosca_2_0

description: A migration before a program, a job that is due every ten seconds, and one that runs when it is asked.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    version: { type: string, default: "1" }
    every: { type: string, default: "*:*:0/10" }
    notes: { type: string, default: /var/tmp }
  node_templates:
    migrate:
      type: Process
      properties:
        command: [sh, -c, 'sleep 3; echo "migrated to $VERSION" | tee -a "$NOTES/migrated"']
        environment: { VERSION: { $get_input: version }, NOTES: { $get_input: notes } }
        schedule: once
    web:
      type: Process
      properties: { command: [sh, -c, "date +%s; exec sleep infinity"] }
      requirements: [{ dependency: migrate }]
    tick:
      type: Process
      properties:
        command: [sh, -c, 'date "+%s $(hostname)" >> "$NOTES/ticks"; echo tick']
        environment: { NOTES: { $get_input: notes } }
        schedule: { $get_input: every }
    report:
      type: Process
      properties:
        command: [
          sh,
          -c,
          'echo "try $(date +%s)"; test -e "$NOTES/ready" || exit 3; sleep "$(cat "$NOTES/ready")"',
        ]
        environment: { NOTES: { $get_input: notes } }
        schedule: by-hand
        retries: 2
        retry_delay: 500 ms
        time_limit: 30 s
