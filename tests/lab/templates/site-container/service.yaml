tosca_definitions_version: tosca_2_0

description: A container on host h1 with a site, whose port is open only to the fronts.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    sites:
      type: list
      entry_schema: string
      default: [shop.example.org]

  node_templates:
    http:
      type: Port
      properties: { port: 8080, open_to: [connections], sites: { $get_input: sites } }
    web:
      type: Container
      properties: { image: localhost/web:one, pull: never }
      requirements:
        - port: { node: http, relationship: { properties: { inside: 80 } } }

  policies:
    - here: { type: Placement, targets: [web], properties: { hosts: [h1] } }
