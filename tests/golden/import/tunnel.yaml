tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    VPN_TYPE: { type: string, default: wireguard }
    # decide: WIREGUARD_PRIVATE_KEY has no value, and no default
    # Set each required input with --input NAME=…
    WIREGUARD_PRIVATE_KEY:
      type: string
      description: the key of your provider
      metadata: { khutulun.secret: true }
    # decide: SERVER_CITIES has no value, and no default
    # Set each required input with --input NAME=…
    SERVER_CITIES: { type: string, description: a city }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    tunnel-pod:
      type: Pod
      properties:
        aliases: [tunnel, tunnel-client-1]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0]
      requirements:
        - network: net
        - port: http
        - port: tunnel-6881
        - port: tunnel-6881-udp

    tunnel:
      type: Container
      properties:
        image: docker.io/example/tunnel:v3
        add_capabilities: [NET_ADMIN, AUDIT_WRITE, MKNOD, NET_RAW]
        devices: [/dev/net/tun]
        environment:
          VPN_TYPE: { $get_input: VPN_TYPE }
          WIREGUARD_PRIVATE_KEY: { $get_input: WIREGUARD_PRIVATE_KEY }
          SERVER_CITIES: { $get_input: SERVER_CITIES }
        restart: always
        allow_new_privileges: true
        podman_arguments: [--pids-limit=-1]
      requirements:
        - pod: tunnel-pod
    http: { type: Port, properties: { port: 8080, forward_to_container: true } } # web interface of the client
    tunnel-6881: { type: Port, properties: { port: 6881, forward_to_container: true } }
    tunnel-6881-udp:
      type: Port
      properties: { port: 6881, protocol: udp, forward_to_container: true }

    client:
      type: Container
      properties:
        image: docker.io/example/client:5.1
        environment: { PUID: "1000", UMASK: "002" }
        restart: always
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--pids-limit=-1]
      requirements:
        - pod: tunnel-pod
        - directory: { node: client-config, relationship: { properties: { inside: /config } } }
        - directory: { node: downloads, relationship: { properties: { inside: /downloads } } }
        # differs: the service waits only until "tunnel" runs, because the health check in an image
        # does not affect readiness
        # Add a "healthcheck" with a "test" to "tunnel"
        - dependency: tunnel
    # differs: ./client is now under /srv/tunnel; --in-place keeps the current path
    client-config:
      type: Directory
      properties: { path: /srv/tunnel/client, keep: true, single_copy: true }
    downloads:
      type: Directory
      properties: { path: /srv/downloads, keep: true, single_copy: true }
