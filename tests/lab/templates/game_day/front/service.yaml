tosca_definitions_version: tosca_2_0

description: One haproxy for two applications. It has no checks and no retries, so every mistake in its file loses requests.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    shop: { type: Elsewhere, properties: { service: shop, node: web } }
    wiki: { type: Elsewhere, properties: { service: wiki, node: web } }
    http: { type: Port, properties: { port: 8080 } }
    proxy:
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
        - connection: { node: shop, relationship: Connections }
        - connection: { node: wiki, relationship: Connections }

  policies:
    - first: { type: Placement, targets: [proxy], properties: { hosts: [h1] } }
