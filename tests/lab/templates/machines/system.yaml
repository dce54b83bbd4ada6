tosca_definitions_version: tosca_2_0

description: A system container with a web server, and a process inside it.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    image: { type: string, default: /srv/guests/one.tar }
    greeting: { type: string, default: hello }
    content: { type: string, default: data }
    arguments: { type: list, entry_schema: string, default: [] }
  node_templates:
    http: { type: Port, properties: { port: 8080 } }
    notes: { type: Directory }
    old:
      type: SystemContainer
      properties:
        image: { $get_input: image }
        environment: { PORT: "8080", GREETING: { $get_input: greeting } }
        secrets: { KEY: key }
        content: { $get_input: content }
        nspawn_arguments: { $get_input: arguments }
      requirements:
        - port: http
        - directory: { node: notes, relationship: { properties: { inside: /notes } } }
    job:
      type: Process
      properties: { command: [sh, -c, 'echo "$GREETING from $(hostname)"; exec sleep 9999'] }
      requirements: [inside: old]
  policies:
    - well:
        type: HealthCheck
        targets: [old]
        properties: { command: [systemctl, is-active, web] }
