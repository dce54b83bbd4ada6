tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    # decide: RUNNER_TOKEN has no value, and no default
    # Set each required input with --input NAME=…
    RUNNER_TOKEN:
      type: string
      description: from the settings of the forge
      metadata: { khutulun.secret: true }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    runner:
      type: Container
      properties:
        # decide: the image has no pinned version, so hosts may pull different versions
        image: registry.example.org/runner:latest
        restart: always
        environment: { RUNNER_TOKEN: { $get_input: RUNNER_TOKEN } }
        aliases: [runner-runner-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # decide: the container controls the container engine as root, and gets podman's socket
        # instead of Docker's
        # To allow this: systemctl enable --now podman.socket
        podman_arguments:
          - --volume
          - /run/podman/podman.sock:/var/run/docker.sock
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - directory: { node: runner-data, relationship: { properties: { inside: /data } } }
    runner-data: { type: Directory, properties: { keep: true, single_copy: true } }
