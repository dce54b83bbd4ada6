# Four disks, one server

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    ROOT_USER: { type: string, default: admin }
    ROOT_PASSWORD: { type: string, default: change-me-please, metadata: { khutulun.secret: true } }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    store:
      type: Container
      properties:
        image: quay.io/example/store:RELEASE.2025
        command: [server, --console-address, ":9001", "/disk{1...2}"]
        environment:
          STORE_ROOT_USER: { $get_input: ROOT_USER }
          # decide: STORE_ROOT_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # To store it as a secret, move the value to .env and write ${ROOT_PASSWORD} here
          STORE_ROOT_PASSWORD: { $get_input: ROOT_PASSWORD }
        restart: "no"
        aliases: [objects-store-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # differs: "9000-9001:9000-9001" is published directly by podman: the port is not reserved,
        # so a deploy cannot detect conflicts
        podman_arguments:
          - --publish
          - "9000-9001:9000-9001"
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - directory: { node: disk1, relationship: { properties: { inside: /disk1 } } }
        - directory: { node: disk2, relationship: { properties: { inside: /disk2 } } }
    disk1: { type: Directory, properties: { keep: true, single_copy: true } }
    disk2: { type: Directory, properties: { keep: true, single_copy: true } }

  policies:
    - store-answers:
        type: HealthCheck
        targets: [store]
        properties:
          command: [mc, ready, local]
          inside: true
          interval: 5 s
          timeout: 5 s
          start: 30 s
