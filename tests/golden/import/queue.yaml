tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    rabbit:
      type: Container
      properties:
        image: docker.io/library/rabbitmq:4-management
        environment:
          RABBITMQ_DEFAULT_USER: user
          # decide: RABBITMQ_DEFAULT_PASS looks like a secret, and would be stored unencrypted in the
          # cluster state
          # To store it as a secret, move the value to .env and write ${RABBITMQ_DEFAULT_PASS} here
          RABBITMQ_DEFAULT_PASS: password
        memory_limit: 1 GiB
        restart: "no"
        aliases: [queue-rabbit-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: # the data is kept under this name
          - --hostname
          - rabbit
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: rabbit-5672
        - port: rabbit-15672
        - directory:
            node: rabbit-data
            relationship: { properties: { inside: /var/lib/rabbitmq } }
    rabbit-5672: { type: Port, properties: { port: 5672, forward_to_container: true } }
    rabbit-15672: { type: Port, properties: { port: 15672, forward_to_container: true } }
    rabbit-data: { type: Directory, properties: { keep: true, single_copy: true } }

    worker:
      type: Container
      properties:
        image: registry.example.org/worker:1
        restart: "no"
        may_exit: true
        aliases: [queue-worker-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - dependency: rabbit

  policies:
    - worker-copies: { type: Redundancy, targets: [worker], properties: { min: 1, max: 3 } }
