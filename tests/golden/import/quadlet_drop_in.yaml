# No greeting here

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    web:
      type: Container
      properties:
        image: registry.example.org/web:2
        command: [two, web]
        environment: { A: "1", B: "2" }
        allow_new_privileges: true
