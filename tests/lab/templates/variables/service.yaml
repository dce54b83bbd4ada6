tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    http: { type: Port }
    pages: { type: Directory, properties: { content: scratch } }
    web:
      type: Process
      properties:
        auto_environment: true
        command: [python3, -m, http.server, "{{PORT}}", --directory, "{{PAGES_DIR}}"]
      requirements: [{ port: http }, { directory: pages }]
    client:
      type: Process
      properties:
        auto_environment: true
        command: [sleep, infinity]
        environment: { URL: "http://{{WEB_ENDPOINT}}/" }
      requirements: [{ connection: { node: web, relationship: Trusted } }]
    report:
      type: Process
      properties:
        auto_environment: true
        schedule: by-hand
        command: [sh, -c, 'curl -fsS -o /dev/null "http://$WEB_HOST:$WEB_PORT/"']
      requirements: [{ connection: web }]
  policies:
    - serving:
        type: HealthCheck
        targets: [web]
        properties: {
          command: [sh, -c, 'test -d "$PAGES_DIR" && curl -fsS "localhost:$HTTP_PORT"'],
        }
