tosca_definitions_version: tosca_2_0

description: >-
  A web server that deploys and deletes a child service for each customer.

imports:
- profile: org.khutulun:1.1

service_template:

  node_templates:

    http: { type: Port }

    front:
      type: Process
      properties:
        command: [ python3, { $get_artifact: [ SELF, program ] } ]
        auto_environment: true
        mesh: true
      artifacts:
        program: { type: Script, file: front.py }
      requirements:
      - port: http

  policies:
  - sites: { type: Control, targets: [ front ], properties: { services: [ site ] } }

  outputs:
    url:
      description: The URL of the API. PUT /NAME creates a site, DELETE /NAME deletes the site, and GET / lists all sites.
      value: { $concat: [ "http://", { $get_attribute: [ http, address ] }, ":", { $text: [ { $get_attribute: [ http, port ] } ] } ] }
