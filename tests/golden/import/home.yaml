tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    home:
      type: Container
      properties:
        image: ghcr.io/example/home:stable
        # differs: the container uses the host's network, so its ports are not reserved
        host_network: true
        files: { /etc/localtime: /etc/localtime }
        restart: always
        devices: ["/dev/serial/by-id/usb-stick:/dev/ttyUSB0"]
        allow_new_privileges: true
        podman_arguments: [--volume, "/run/dbus:/run/dbus:ro", --privileged, --pids-limit=-1]
      requirements:
        - directory:
            node: path_to_your_config
            relationship: { properties: { inside: /config } }
    path_to_your_config:
      type: Directory
      properties: { path: /PATH_TO_YOUR_CONFIG, keep: true, single_copy: true }

    broker:
      type: Container
      properties:
        image: docker.io/library/eclipse-mosquitto:2
        command: [mosquitto, -c, /mosquitto-no-auth.conf]
        restart: "no"
        aliases: [home-broker-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: mqtt
    mqtt: { type: Port, properties: { port: 1883, forward_to_container: true } }
