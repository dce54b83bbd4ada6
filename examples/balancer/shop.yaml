tosca_definitions_version: tosca_2_0

description: >-
  haproxy in front of three web server replicas. Its configuration follows the replicas, so scaling and updates lose no request.

imports:
- profile: org.khutulun:1.1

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
        command: [ python3, { $get_artifact: [ SELF, program ] }, "{{PORT}}" ]
        auto_environment: true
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
        # On this signal, haproxy reloads its configuration without dropping requests.
        reload_signal: USR2
      artifacts:
        config:
          type: RenderedFile
          file: haproxy.cfg.j2
          # If haproxy rejects the new file, the previous file stays in place.
          properties: { check: [ haproxy, -c, -f, "%s" ] }
      requirements:
      - port: front
      - connection: { node: web, relationship: Connections }

  policies:
  - many: { type: Redundancy, targets: [ web ], properties: { min: 1, max: { $get_input: copies } } }
  - apart: { type: Scattering, targets: [ web ] }
  # A replica receives requests only after it has passed this check.
  - answers: { type: HealthCheck, targets: [ web ], properties: { path: / } }

  outputs:
    url:
      description: The URL of the load balancer.
      value: { $concat: [ "http://", { $get_attribute: [ front, address ] }, ":8080" ] }
