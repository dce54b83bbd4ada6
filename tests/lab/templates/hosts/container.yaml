tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  inputs:
    image: { type: string, default: "localhost/web:one" }
    port: { type: integer, default: 8080 }
  node_templates:
    http: { type: Port, properties: { port: { $get_input: port } } }
    web:
      type: Container
      properties: { image: { $get_input: image } }
      requirements:
        - port: { node: http, relationship: { properties: { inside: 80 } } }
