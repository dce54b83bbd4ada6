tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    front: { type: Network, properties: { elastic: true, isolated: true } }
    net: { type: Network, properties: { elastic: true, isolated: true } }

    web:
      type: Container
      properties:
        image: registry.example.org/web:4
        aliases: [www, swarm-web-1]
        restart_delay: 5 s
        restart: on-failure
        cpu_limit: 0.5
        memory_limit: 50 MiB
        cpus: 0.25
        memory: 20 MiB
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: front
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }

    collector:
      type: Container
      properties:
        image: registry.example.org/collector:1
        restart: "no"
        may_exit: true
        aliases: [swarm-collector-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net

  policies:
    - web-copies: { type: Redundancy, targets: [web], properties: { min: 1, max: 3 } }
    - web-updates:
        type: Update
        targets: [web]
        properties: { pause: 10 s, order: start-first, rollback: true }
    - web-restarts: { type: Restart, targets: [web], properties: { limit: 4, within: 2 m } }
    - web-place: { type: Placement, targets: [web], properties: { labels: { zone: [north] } } }
    - web-apart: { type: Scattering, targets: [web], properties: { mode: strict } }
    - collector-everywhere:
        type: Placement
        targets: [collector]
        properties: { each_host: true }
