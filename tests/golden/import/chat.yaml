tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  metadata: { khutulun.private_values: true }
  inputs:
    ROOT_URL: { type: string, default: "http://localhost:3000" }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    chat:
      type: Container
      properties:
        image: registry.example.org/chat:7
        restart: on-failure
        environment:
          MONGO_URL: mongodb://mongo:27017/chat?replicaSet=rs0
          ROOT_URL: { $get_input: ROOT_URL }
          PORT: "3000"
        aliases: [chat-chat-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: http
        - dependency: mongo
    http: { type: Port, properties: { port: 3000, forward_to_container: true } }

    mongo:
      type: Container
      properties:
        image: docker.io/library/mongo:8
        command: [mongod, --replSet, rs0, --bind_ip_all]
        restart: "no"
        may_exit: true
        aliases: [chat-mongo-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: mongo-data, relationship: { properties: { inside: /data/db } } }
    # differs: volumes have no labels
    mongo-data: { type: Directory, properties: { keep: true, single_copy: true } }
