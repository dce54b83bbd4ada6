tosca_definitions_version: tosca_2_0

description: >-
  A web shop with a web container, a database container with persistent data, and a process that simulates a customer.

imports:
- profile: org.khutulun:1.1

service_template:

  node_templates:

    # Reserves free ports on the host. Inside their containers, both programs listen on port 80.
    http: { type: Port }
    orders: { type: Port }

    # The image ships with the template, so no registry is needed. Build it with ./make_image.sh.
    web:
      type: Container
      properties:
        image: localhost/busybox:shop
        files: { /www/cgi-bin/index.cgi: page }
        auto_environment: true
      artifacts:
        image: { type: File, file: busybox.tar }
        page: { type: Script, file: page.sh }
      requirements:
      - port: { node: http, relationship: { properties: { inside: 80 } } }
      - connection: db

    # If the service is deleted, this directory is set aside instead of erased.
    data: { type: Directory }

    db:
      type: Container
      properties:
        image: localhost/busybox:shop
        files: { /www/cgi-bin/orders: orders }
      artifacts:
        image: { type: File, file: busybox.tar }
        orders: { type: Script, file: orders.sh }
      requirements:
      - port: { node: orders, relationship: { properties: { inside: 80 } } }
      - directory: { node: data, relationship: { properties: { inside: /data } } }

    customer:
      type: Process
      properties:
        command: [ python3, { $get_artifact: [ SELF, program ] } ]
        auto_environment: true
      artifacts:
        program: { type: Script, file: customer.py }
      requirements:
      - connection: web

  policies:
  - page-answers:
      type: HealthCheck
      targets: [ web ]
      properties: { port: http, path: / }

  outputs:
    url:
      description: The URL of the page. A request for /?tea orders tea.
      value:
        $concat:
        - http://
        - { $get_attribute: [ http, address ] }
        - ":"
        - { $text: [ { $get_attribute: [ http, port ] } ] }
        - /
