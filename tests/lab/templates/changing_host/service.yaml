tosca_definitions_version: tosca_2_0
description: A server with a command as its health check and a job on h2, and a client of the server on h1.
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    http: { type: Port, properties: { port: 8090, open_to: [connections] } }
    server:
      type: Process
      properties: {
        command: [python3, -m, http.server, "8090", -d, /usr/share/doc],
        exclusive: true,
      }
      requirements: [{ port: http }]
    nightly:
      type: Process
      properties: { command: ["true"], schedule: "*-*-* 12:00" }
    client:
      type: Process
      properties:
        command: [
          sh,
          -c,
          'while sleep 1; do curl -m 2 -so /dev/null -w "$SERVER_ENDPOINT %{http_code}\n" "http://$SERVER_ENDPOINT/"; done',
        ]
        auto_environment: true
      requirements: [{ connection: server }]
  policies:
    - servers: { type: Placement, targets: [server, nightly], properties: { hosts: [h2] } }
    - clients: { type: Placement, targets: [client], properties: { hosts: [h1] } }
    - runs: {
        type: HealthCheck,
        targets: [server],
        properties: { command: ["true"], interval: 2 s, timeout: 10 s },
      }
