tosca_definitions_version: tosca_2_0

description: >-
  The site of one customer. Register this template as "site" before you deploy front.yaml.

imports:
- profile: org.khutulun:1.1

service_template:

  inputs:
    customer: { type: string }

  node_templates:

    http: { type: Port }

    pages: { type: Directory }

    web:
      type: Process
      properties:
        command: [ sh, -c, 'echo "Hello, $CUSTOMER" > "$PAGES_DIR/index.html"; exec python3 -m http.server "$PORT" -d "$PAGES_DIR"' ]
        auto_environment: true
        environment:
          CUSTOMER: { $get_input: customer }
      requirements:
      - port: http
      - directory: pages

  outputs:
    url:
      description: The URL of the site.
      value: { $concat: [ "http://", { $get_attribute: [ http, address ] }, ":", { $text: [ { $get_attribute: [ http, port ] } ] } ] }
