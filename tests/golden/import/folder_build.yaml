tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    site:
      type: Container
      properties:
        restart: "no"
        aliases: [folder-build-site-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts:
        containerfile: { type: File, file: folder_build/Dockerfile }
        context: { type: Folder, file: folder_build, properties: { exclude: [compose.yaml] } }
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }

    tool:
      type: Container
      properties:
        restart: "no"
        may_exit: true
        aliases: [folder-build-tool-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts:
        containerfile: { type: File, file: folder_build/tool/Containerfile.tool }
        context: { type: Folder, file: folder_build/tool }
      requirements:
        - network: net
