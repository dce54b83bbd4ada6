tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    inner: { type: Network }
    net: { type: Network }

    site:
      type: Pod
      properties:
        allow_new_privileges: true
      requirements:
        - network: inner
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - network: net

    cache:
      type: Container
      properties:
        image: registry.example.org/cache:1
        allow_new_privileges: true
        podman_arguments: [--sysctl, net.core.somaxconn=1024]
      requirements:
        - pod: site
    http: { type: Port, properties: { port: 8080 } }

    web:
      type: Container
      properties:
        image: registry.example.org/web:1
        allow_new_privileges: true
      requirements:
        - pod: site
