tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    model:
      type: Container
      properties:
        image: registry.example.org/model:1
        # decide: the container gets its GPUs through the device names that the NVIDIA Container
        # Toolkit defines
        # On each host: nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml
        devices: [nvidia.com/gpu=all]
        restart: "no"
        may_exit: true
        aliases: [graphics-model-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
