tosca_definitions_version: tosca_2_0
description: Servers behind a front and a proxy. The scenario adds the program and the proxy's file from other examples.
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    http: { type: Port, properties: { sites: [shop.example.org], open_to: [connections] } }
    web:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }, web]
        auto_environment: true
      artifacts:
        program: { type: File, file: server.py }
      interfaces:
        standard: { operations: { configure: { primary: { type: Script, file: set_up.sh } } } }
      requirements: [{ port: http }]
    front: { type: Port, properties: { port: 8080 } }
    proxy:
      type: Process
      properties:
        command: [haproxy, -W, -f, { $get_artifact: [SELF, config] }]
        reload_signal: USR2
      artifacts:
        config: { type: RenderedFile, file: haproxy.cfg.j2 }
      requirements: [{ port: front }, { connection: { node: web, relationship: Connections } }]
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { min: 1, max: 2 } }
    - answers: { type: HealthCheck, targets: [web], properties: { path: /, interval: 1 s } }
    - here: { type: Placement, targets: [proxy], properties: { hosts: [h1] } }
