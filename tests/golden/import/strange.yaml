tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    # lost: runtime "runsc": podman uses one runtime for all containers
    # lost: volumes_from "other": the container is not in this project
    # lost: The service "web" refers to the service "nowhere", which is not defined
    # Define it under the top-level key "services"
    # lost: The service "web" refers to the service "other", which is not defined
    # Define it under the top-level key "services"
    web:
      type: Container
      properties:
        # lost: "colour" is not supported
        # Remove it, or rename it to x-colour
        image: registry.example.org/web:1
        pull: always
        restart: always
        environment: { A: "", B: "1", C: "2" }
        aliases: [strange-web-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # differs: "3000-3005:3000-3005" is published directly by podman: the port is not reserved,
        # so a deploy cannot detect conflicts
        # differs: "[::1]:81:80" is published directly by podman: the port is not reserved, so a
        # deploy cannot detect conflicts
        # decide: PORTS is not set, which gives an empty string
        podman_arguments:
          - --publish
          - "3000-3005:3000-3005"
          - --publish
          - "[::1]:81:80"
          - --no-healthcheck
          - --blkio-weight
          - "300"
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: dns-udp
        - port: { node: web-90, relationship: { properties: { inside: 90 } } }
    dns-udp: { type: Port, properties: { port: 53, protocol: udp, forward_to_container: true } }
    web-90: { type: Port, properties: { forward_to_container: true } }
