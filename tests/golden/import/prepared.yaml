tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    rights:
      type: Container
      properties:
        image: docker.io/library/busybox:1.37
        command: [chown, -R, "1000", /data]
        schedule: once
        # differs: the service is a job, so it is retried at most 3 times
        retries: 3
        aliases: [prepared-rights-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: data, relationship: { properties: { inside: /data } } }
    data: { type: Directory, properties: { keep: true, single_copy: true } }

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        user: "1000"
        restart: "no"
        may_exit: true
        aliases: [prepared-app-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: data, relationship: { properties: { inside: /data } } }
        - dependency: rights
