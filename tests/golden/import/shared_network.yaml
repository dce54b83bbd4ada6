tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # decide: network "proxy" is external, but becomes private to this service
    # Reach containers of other services through their published ports
    proxy: { type: Network } # members run on one host, and reach each other by name

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        restart: "no"
        may_exit: true
        allow_new_privileges: true
      requirements:
        - network: proxy
