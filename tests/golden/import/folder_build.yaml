tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true } }

    site:
      type: Container
      properties:
        # differs: the image is pulled instead of built: Khutulun builds only from a Dockerfile and
        # the files beside it, with args and target
        # Build it on the hosts that run it: podman build --tag docker.io/example/site folder_build
        image: docker.io/example/site
        restart: "no"
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0]
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    http: { type: Port, properties: { port: 8080 } }

    tool:
      type: Container
      properties:
        # lost: the image is not built: Khutulun builds only from a Dockerfile and the files beside
        # it, with args and target
        # Build it on the hosts that run it: podman build --tag localhost/folder-build-tool --file folder_build/tool/Containerfile.tool folder_build/tool
        image: localhost/folder-build-tool:latest
        pull: never
        restart: "no"
        may_exit: true
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0]
      requirements:
        - network: net
