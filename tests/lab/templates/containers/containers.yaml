tosca_definitions_version: tosca_2_0

description: >-
  Containers beside processes: each kind finds the other by the address and port that the graph has. One image comes from a
  registry, one as an archive with the template, and one is on the host already.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    version:
      description: The image of the web server.
      type: string
      default: one

  node_templates:
    http:
      type: Port

    web:
      type: Container
      properties:
        image: { $concat: ["h1:5000/web:", { $get_input: version }] }
      requirements:
        - port: { node: http, relationship: { properties: { inside: 80 } } }

    # A process that connects to a container.
    caller:
      type: Process
      properties:
        command:
          [
            sh,
            -c,
            "while sleep 1; do echo says: $(curl -s -m 2 http://$SERVER_ADDRESS:$SERVER_PORT/); done",
          ]
        environment:
          SERVER_ADDRESS: { $get_attribute: [SELF, RELATIONSHIP, connection, address] }
          SERVER_PORT: { $text: [{ $get_attribute: [SELF, RELATIONSHIP, connection, port] }] }
      requirements:
        - connection: web

    page:
      type: Port

    server:
      type: Process
      properties:
        command: [
          python3,
          -m,
          http.server,
          { $text: [{ $get_attribute: [SELF, RELATIONSHIP, port, TARGET, port] }] },
        ]
        working_directory: /usr/share/common-licenses
      requirements:
        - port: page

    # A container that connects to a process.
    visitor:
      type: Container
      properties:
        image: localhost/visitor:one
        environment:
          SERVER_ADDRESS: { $get_attribute: [SELF, RELATIONSHIP, connection, address] }
          SERVER_PORT: { $text: [{ $get_attribute: [SELF, RELATIONSHIP, connection, port] }] }
      requirements:
        - connection: server

    data:
      type: Directory

    # The image initialises the directory, and writes to it as a non-root user.
    writer:
      type: Container
      properties:
        image: localhost/writer:one
      artifacts:
        image:
          type: File
          file: writer.tar
      requirements:
        - directory: { node: data, relationship: { properties: { inside: /data } } }

  policies:
    - web-answers:
        type: HealthCheck
        targets: [web]
        properties: { port: http, path: / }
