tosca_definitions_version: tosca_2_0

description: >-
  A small web server and a client. Both are processes, and the client connects to a reserved port of the server.

imports:
- profile: org.khutulun:1.1

service_template:

  inputs:
    greeting:
      description: The text of the page.
      type: string
      default: Hello, world

  node_templates:

    # Reserves any free port on the host.
    http:
      type: Port

    # The server rewrites the page at each start, so this directory can be deleted with the service.
    site:
      type: Directory
      properties:
        content: scratch

    web:
      type: Process
      properties:
        command: [ sh, { $get_artifact: [ SELF, serve ] } ]
        # Sets PORT and SITE_DIR, from the requirements below.
        auto_environment: true
        environment:
          GREETING: { $get_input: greeting }
      artifacts:
        serve:
          type: Script
          file: serve.sh
      requirements:
      - port: http
      - directory: site

    # Reads the server's address from WEB_ENDPOINT, and requests the page every few seconds.
    visitor:
      type: Process
      properties:
        command: [ sh, { $get_artifact: [ SELF, visit ] } ]
        auto_environment: true
      artifacts:
        visit:
          type: Script
          file: visit.sh
      requirements:
      - connection: web

  policies:
  - web-answers:
      type: HealthCheck
      targets: [ web ]
      properties:
        port: http
        path: /
        interval: 5 s

  outputs:
    url:
      description: The URL of the page.
      value:
        $concat:
        - http://
        - { $get_attribute: [ http, address ] }
        - ":"
        - { $text: [ { $get_attribute: [ http, port ] } ] }
        - /
