tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    net: { type: Network, properties: { across_hosts: true, subnet: 10.78.0.0/16 } }
    web:
      type: Container
      properties: { image: "localhost/web:one" }
      requirements: [{ network: net }]
