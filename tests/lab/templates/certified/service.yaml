tosca_definitions_version: tosca_2_0

description: haproxy on two hosts, with one certificate. It has port 80, and passes challenges on.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    tls:
      type: Certificate
      properties:
        names: [h1, h2]
        acme: https://h1:14000/dir
        agree_to_terms: true
        challenge_port: 8402
    http:
      type: Port
      properties: { port: 80 }
    https:
      type: Port
      properties: { port: 443 }
    front:
      type: Process
      properties:
        command: [haproxy, -W, -f, { $get_artifact: [SELF, config] }]
        reload_signal: USR2
      artifacts:
        config:
          type: RenderedFile
          file: haproxy.cfg.j2
          properties: { check: [haproxy, -c, -f, "%s"] }
      requirements:
        - port: http
        - port: https
        - certificate: tls

  policies:
    - everywhere: { type: Placement, targets: [front], properties: { each_host: true } }
