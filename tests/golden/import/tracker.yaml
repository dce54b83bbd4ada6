tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  metadata: { khutulun.private_values: true }
  inputs:
    TRACKER_BIND: { type: integer, default: 9000 }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    redis:
      type: Container
      properties:
        image: docker.io/library/redis:6.2.14-alpine
        restart: always
        aliases: [tracker-redis-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments:
          - --ulimit
          - nofile=10032:10032
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net

    defaults:
      type: Container
      count: 0
      properties:
        image: registry.example.org/tracker:25.8.0
        environment: { TRACKER_CONF: /etc/tracker }
        files: { /etc/tracker/config.yml: config }
        restart: always
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]

    web:
      copy: defaults
      count: 1
      properties:
        aliases: [tracker-web-1]
      artifacts: { config: { type: File, file: tracker/tracker/config.yml } }
      requirements:
        - network: net
        - port: { node: web-9000, relationship: { properties: { inside: 9000 } } }
        - dependency: redis
        - directory: { node: tracker-data, relationship: { properties: { inside: /data } } }
        - directory: { node: tracker, relationship: { properties: { inside: /etc/tracker } } }
    web-9000:
      type: Port
      properties: { port: { $get_input: TRACKER_BIND }, forward_to_container: true }
    # lost: volume "tracker-data" is external, but becomes a new, empty directory of this
    # service
    # To keep its data, mount the volume's folder by its absolute path, or copy the data after the deploy
    tracker-data: { type: Directory, properties: { keep: true, single_copy: true } }
    # differs: ./tracker is copied to the host with read-only files, and new files are stored
    # under /srv/tracker
    # If the program changes these files, use --in-place
    tracker:
      type: Directory
      properties: { path: /srv/tracker/tracker, keep: true, single_copy: true }

    worker:
      copy: defaults
      count: 1
      properties:
        command: [run, worker]
        aliases: [tracker-worker-1]
      artifacts: { config: { type: File, file: tracker/tracker/config.yml } }
      requirements:
        - network: net
        - dependency: redis
        - directory: { node: tracker-data, relationship: { properties: { inside: /data } } }
        - directory: { node: tracker, relationship: { properties: { inside: /etc/tracker } } }

    cron:
      copy: defaults
      count: 1
      properties:
        command: [run, cron]
        aliases: [tracker-cron-1]
      artifacts: { config: { type: File, file: tracker/tracker/config.yml } }
      requirements:
        - network: net
        - dependency: redis
        - directory: { node: tracker-data, relationship: { properties: { inside: /data } } }
        - directory: { node: tracker, relationship: { properties: { inside: /etc/tracker } } }

  policies:
    - redis-answers:
        type: HealthCheck
        targets: [redis]
        properties:
          command: [/bin/sh, -c, redis-cli ping | grep PONG]
          inside: true
          interval: 30 s
          timeout: 90 s
          start: 310 s
