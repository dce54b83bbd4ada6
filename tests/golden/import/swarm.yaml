tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # decide: network "front" spans hosts: its subnet must be unused, and its traffic is not
    # encrypted
    # A container can resolve only the names of containers that it depends on
    front: { type: Network, properties: { across_hosts: true, subnet: 10.79.0.0/16 } }

    # lost: alias www: on a network that spans hosts, only the name web resolves
    web:
      type: Container
      properties:
        image: registry.example.org/web:4
        restart: on-failure
        restart_delay: 5 s
        cpu_limit: 0.5
        memory_limit: 50 MiB
        cpus: 0.25
        memory: 20 MiB
        allow_new_privileges: true
      requirements:
        - network: front
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    http: { type: Port, properties: { port: 8080 } }

    collector:
      type: Container
      properties:
        image: registry.example.org/collector:1
        restart: "no"
        may_exit: true
        allow_new_privileges: true

  policies:
    - web-copies: { type: Redundancy, targets: [web], properties: { min: 1, max: 3 } }
    # lost: "deploy.update_config.order" is not supported
    - web-updates: { type: Update, targets: [web], properties: { pause: 10 s, rollback: true } }
    - web-restarts: { type: Restart, targets: [web], properties: { limit: 4, within: 2 m } }
    - web-apart: { type: Scattering, targets: [web], properties: { mode: strict } }
    - web-place: { type: Placement, targets: [web], properties: { labels: { zone: [north] } } }
    - collector-everywhere:
        type: Placement
        targets: [collector]
        properties: { each_host: true }
