tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    web:
      type: Container
      properties:
        # decide: the image has no pinned version, so hosts may pull different versions
        image: docker.io/library/nginx
        restart: "no"
        aliases: [one-web-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    http: { type: Port, properties: { forward_to_container: true } }
