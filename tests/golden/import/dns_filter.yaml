tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    filter:
      type: Container
      properties:
        image: docker.io/example/filter:2025.08
        environment: { TZ: Europe/Vienna }
        add_capabilities: [NET_ADMIN, SYS_TIME, SYS_NICE, AUDIT_WRITE, MKNOD, NET_RAW]
        restart: always
        allow_new_privileges: true
        podman_arguments:
          - --dns
          - "127.0.0.1"
          - --dns
          - "9.9.9.9"
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: dns
        - port: dns-udp
        - port: filter-67-udp
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - directory: { node: etc-filter, relationship: { properties: { inside: /etc/filter } } }
    dns: { type: Port, properties: { port: 53, forward_to_container: true } }
    dns-udp: { type: Port, properties: { port: 53, protocol: udp, forward_to_container: true } }
    filter-67-udp: # only needed for DHCP
      type: Port
      properties: { port: 67, protocol: udp, forward_to_container: true }
    http: { type: Port, properties: { port: 8053, forward_to_container: true } }
    # differs: ./etc-filter is now under /srv/dns-filter; --in-place keeps the current path
    etc-filter:
      type: Directory
      properties: { path: /srv/dns-filter/etc-filter, keep: true, single_copy: true }
