tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    http: { type: Port, properties: { port: 8090, open_to: [connections] } }
    server:
      type: Process
      properties:
        command:
          - python3
          - -uc
          - |
              import socket
              server = socket.create_server(("", 8090))
              while True:
                  print("accepted", server.accept()[1])
      requirements: [{ port: http }]
    client:
      type: Process
      properties: { command: [sleep, infinity] }
      requirements: [{ connection: server }]
  policies:
    - server: { type: Placement, targets: [server], properties: { hosts: [h2] } }
    - client: { type: Placement, targets: [client], properties: { hosts: [h1] } }
