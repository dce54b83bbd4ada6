tosca_definitions_version: tosca_2_0

description: >-
  A web server on two networks, a database with a volume on the internal network, and a visitor in a pod on the other
  network. No node requires another program, and there are no policies.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    elastic: { type: boolean, default: true }

  node_templates:
    front:
      type: Network
      properties: { elastic: { $get_input: elastic } }

    back:
      type: Network
      properties: { elastic: { $get_input: elastic }, internal: true }

    http:
      type: Port
      properties: { port: 8080 }

    web:
      type: Container
      properties: { image: localhost/web:one, pull: never, aliases: [www] }
      requirements:
        - network: front
        - network: back
        - port: { node: http, relationship: { properties: { inside: 80 } } }

    rows:
      type: Directory

    db:
      type: Container
      properties: { image: localhost/web:one, pull: never }
      requirements:
        - network: back
        - directory: { node: rows, relationship: { properties: { inside: /data } } }

    lobby:
      type: Pod
      requirements:
        - network: front

    guest:
      type: Container
      properties:
        image: localhost/visitor:one
        pull: never
        environment: { SERVER_ADDRESS: www, SERVER_PORT: "80" }
      requirements:
        - pod: lobby
