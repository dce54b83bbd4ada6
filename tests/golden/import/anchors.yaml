tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    common:
      type: Container
      count: 0
      properties:
        image: registry.example.org/app:3
        restart: always
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]

    # differs: logs go to the host's journal, regardless of the logging settings
    web:
      copy: common
      count: 1
      properties:
        environment: { TZ: Europe/Berlin, LOG: info }
        aliases: [anchors-web-1]
      requirements:
        - network: net
        - port: http
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }

    worker:
      copy: common
      count: 1
      properties:
        command: [worker]
        environment: { LOG: debug, TZ: Europe/Berlin }
        aliases: [anchors-worker-1]
      requirements:
        - network: net

    mailer:
      copy: common
      count: 1
      properties:
        command: [mailer]
        environment: { TZ: Europe/Berlin, LOG: info }
        aliases: [anchors-mailer-1]
      requirements:
        - network: net
