tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    # decide: PORTS has no value. Compose would use an empty string
    # Set it with --input PORTS=…
    PORTS: { type: integer }
    LEVEL: { type: string, default: "1" }

  node_templates:
    # lost: "colour" is not supported in a template
    # lost: the dependency on "nowhere", which was not imported
    # lost: runtime "runsc": podman uses one runtime for all containers
    # lost: "volumes_from" is not supported in a template
    # lost: "blkio_config" is not supported in a template
    web:
      type: Container
      properties:
        image: registry.example.org/web:1
        pull: always
        # differs: POLICY cannot be an input here, so the value is fixed as "always"
        restart: always
        environment:
          # differs: ${MODE:+…} no longer depends on MODE: the value is fixed as ""
          # differs: LEVEL defaults to "2" here but to "1" above: the template uses the first default
          # for both
          A: ""
          B: { $get_input: LEVEL }
          C: { $get_input: LEVEL }
        allow_new_privileges: true
        # differs: "3000-3005:3000-3005" is published directly by podman: the port is not reserved,
        # so a deploy cannot detect conflicts
        # differs: "[::1]:81:80" is published directly by podman: the port is not reserved, so a
        # deploy cannot detect conflicts
        podman_arguments: [--publish, "3000-3005:3000-3005", --publish, "[::1]:81:80"]
      requirements:
        - port: dns-udp
        - port: { node: web-90, relationship: { properties: { inside: 90 } } }
    dns-udp: { type: Port, properties: { port: 53, protocol: udp } }
    web-90: { type: Port, properties: { port: { $get_input: PORTS } } }
