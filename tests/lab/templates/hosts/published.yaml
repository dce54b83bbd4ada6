tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    net: { type: Network }
    open: { type: Port, properties: { port: 8080, open_to: [all] } }
    restricted: { type: Port, properties: { port: 8081, open_to: [192.0.2.1] } }
    unopened: { type: Port, properties: { port: 8082 } }
    plain: { type: Port, properties: { port: 8083, open_to: [all] } }
    web:
      type: Container
      properties: { image: "localhost/web:one" }
      requirements:
        - network: net
        - port: { node: open, relationship: { properties: { inside: 80 } } }
    db:
      type: Container
      properties: { image: "localhost/web:one" }
      requirements:
        - network: net
        - port: { node: restricted, relationship: { properties: { inside: 80 } } }
        - port: { node: unopened, relationship: { properties: { inside: 80 } } }
    program:
      type: Process
      properties: { command: [busybox, httpd, -f, -p, "8083", -h, /srv] }
      requirements: [{ port: plain }]
