tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    TRACKER_IMAGE: { type: string, default: "registry.example.org/tracker:25.8.0" }
    TRACKER_BIND: { type: integer, default: 9000 }

  node_templates:
    net: { type: Network } # members run on one host, and reach each other by name

    # differs: HEALTHCHECK_INTERVAL cannot be an input here, so the value is fixed as "30s"
    # differs: HEALTHCHECK_TIMEOUT cannot be an input here, so the value is fixed as "1m30s"
    redis:
      type: Container
      properties:
        image: docker.io/library/redis:6.2.14-alpine
        restart: always
        allow_new_privileges: true
        podman_arguments: [--ulimit, "nofile=10032:10032"]
      requirements:
        - network: net

    defaults:
      type: Container
      count: 0
      properties:
        image: { $get_input: TRACKER_IMAGE }
        environment: { TRACKER_CONF: /etc/tracker }
        restart: always
        allow_new_privileges: true

    web:
      copy: defaults
      count: 1
      requirements:
        - network: net
        - port: { node: web-9000, relationship: { properties: { inside: 9000 } } }
        - dependency: redis
        - directory: { node: tracker-data, relationship: { properties: { inside: /data } } }
        - directory: { node: tracker, relationship: { properties: { inside: /etc/tracker } } }
    web-9000: { type: Port, properties: { port: { $get_input: TRACKER_BIND } } }
    # decide: volume "tracker-data" is external, but becomes a directory that belongs to this
    # service
    # To keep its data, copy the data to the directory, or set the directory's path to the volume's location
    tracker-data: { type: Directory, properties: { keep: true } }
    # differs: ./tracker is now under /srv/tracker instead of next to the compose file;
    # --in-place keeps the current path
    # Copy the contents: mkdir -p /srv/tracker; cd tracker; cp -a --parents ./tracker /srv/tracker
    tracker: { type: Directory, properties: { path: /srv/tracker/tracker, keep: true } }

    worker:
      copy: defaults
      count: 1
      properties:
        command: [run, worker]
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
          command: [sh, -c, redis-cli ping | grep PONG]
          inside: true
          interval: 30 s
          timeout: 90 s
          start: 310 s
