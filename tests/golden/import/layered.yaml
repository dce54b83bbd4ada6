# For this machine alone

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  # differs: volume "data" is used by no service, and left out
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    web:
      type: Container
      properties:
        image: registry.example.org/web:1
        command: [serve, --reload]
        environment: { MODE: production, DEBUG: "1" }
        restart: "no"
        aliases: [layered-web-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: data, relationship: { properties: { inside: /data } } }
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    # differs: ./data is now under /srv/layered; --in-place keeps the current path
    data:
      type: Directory
      properties: { path: /srv/layered/data, keep: true, single_copy: true }
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }
