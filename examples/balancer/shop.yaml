tosca_definitions_version: tosca_2_0

description: >-
  haproxy before three copies of a web server. It is told of each copy that comes or goes, and no request is lost.

imports:
- profile: org.khutulun:1.0

service_template:

  inputs:
    copies:
      type: integer
      default: 3
      validation: { $greater_or_equal: [ $value, 1 ] }

  node_templates:

    http: { type: Port }

    web:
      type: Process
      properties:
        command: [ python3, { $get_artifact: [ SELF, program ] }, { $text: [ { $get_attribute: [ http, port ] } ] } ]
      artifacts:
        program: { type: Script, file: web.py }
      requirements:
      - port: http

    front:
      type: Port
      properties: { port: 8080 }

    balancer:
      type: Process
      properties:
        command: [ haproxy, -W, -f, { $get_artifact: [ SELF, config ] } ]
        # haproxy reads its file again at this signal, and goes on with the requests that it has.
        reload_signal: USR2
      artifacts:
        config:
          type: RenderedFile
          file: haproxy.cfg.j2
          # A file that haproxy refuses never takes the place of the one before.
          properties: { check: [ haproxy, -c, -f, "%s" ] }
      requirements:
      - port: front
      - connection: { node: web, relationship: Connections }

  policies:
  - many: { type: Redundancy, targets: [ web ], properties: { min: 1, max: { $get_input: copies } } }
  - apart: { type: Scattering, targets: [ web ] }
  # A copy gets requests once it answers.
  - answers: { type: HealthCheck, targets: [ web ], properties: { path: / } }

  outputs:
    url:
      description: Where the load balancer answers.
      value: { $concat: [ "http://", { $get_attribute: [ front, address ] }, ":8080" ] }
