tosca_definitions_version: tosca_2_0

description: >-
  A web server in a container, and a client that runs as a process.

imports:
- profile: org.khutulun:1.1

service_template:

  node_templates:

    # Reserves a free port on the host. Inside the container, the server listens on port 80.
    http: { type: Port }

    # The image ships with the template, so no registry is needed. Build it with examples/shop/make_image.sh.
    web:
      type: Container
      properties:
        image: localhost/busybox:shop
        command:
        - sh
        - -c
        - echo "<h1>Hello from a container</h1>" > /www/index.html; httpd -f -p 80 -h /www & trap exit TERM; wait
      artifacts:
        image: { type: File, file: busybox.tar }
      requirements:
      - port: { node: http, relationship: { properties: { inside: 80 } } }

    visitor:
      type: Process
      properties:
        command: [ sh, -c, 'while sleep 1; do busybox wget -q -O - "http://$WEB_ENDPOINT/"; done' ]
        auto_environment: true
      requirements:
      - connection: web

  policies:
  - page-answers:
      type: HealthCheck
      targets: [ web ]
      properties: { port: http, path: / }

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
