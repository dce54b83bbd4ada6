tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    a:
      type: Container
      properties:
        image: registry.example.org/a:1
        restart: "no"
        may_exit: true
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]

    b:
      type: Container
      properties:
        image: registry.example.org/b:1
        restart: "no"
        may_exit: true
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--network, none, --pids-limit=-1]

    # lost: network_mode "container:elsewhere" names no container of this project
    c:
      type: Container
      properties:
        image: registry.example.org/c:1
        restart: "no"
        may_exit: true
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--pids-limit=-1]
