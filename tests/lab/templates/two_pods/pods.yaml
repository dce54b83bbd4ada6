tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
description: A container in each of two pods.
service_template:
  node_templates:
    first: { type: Pod }
    web:
      type: Container
      properties: { image: localhost/web:one, pull: never }
      requirements: [{ pod: first }]
  policies:
    - copies: { type: Redundancy, targets: [first], properties: { min: 1, max: 2 } }
