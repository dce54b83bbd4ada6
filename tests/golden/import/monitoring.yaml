# Metrics and pictures of them

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    prometheus:
      type: Container
      properties:
        image: docker.io/prom/prometheus:v3.5.0
        command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.retention.time=30d]
        user: "65534:65534"
        files: { /etc/prometheus/prometheus.yml: prometheus }
        restart: "no"
        aliases: [monitoring-prometheus-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # differs: "127.0.0.1:9090:9090" is published directly by podman: the port is not reserved,
        # so a deploy cannot detect conflicts
        podman_arguments:
          - --publish
          - "127.0.0.1:9090:9090"
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      artifacts: { prometheus: { type: File, file: monitoring/prometheus.yml } }
      requirements:
        - network: net
        - directory: { node: metrics, relationship: { properties: { inside: /prometheus } } }
    metrics: { type: Directory, properties: { keep: true, single_copy: true } }

    grafana:
      type: Container
      properties:
        image: docker.io/grafana/grafana:12.1.0
        environment:
          # decide: GF_SECURITY_ADMIN_PASSWORD looks like a secret, and would be stored unencrypted in
          # the cluster state
          # To store it as a secret, move the value to .env and write ${GF_SECURITY_ADMIN_PASSWORD} here
          GF_SECURITY_ADMIN_PASSWORD: admin
        restart: "no"
        aliases: [monitoring-grafana-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - dependency: prometheus
        - port: http
    http: { type: Port, properties: { port: 3000, forward_to_container: true } }

    node:
      type: Container
      properties:
        image: docker.io/prom/node-exporter:v1.9.1
        command: [--path.rootfs=/host]
        # differs: the container uses the host's network, so its ports are not reserved
        host_network: true
        restart: "no"
        may_exit: true
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--pid, host, --volume, "/:/host:ro,rslave", --pids-limit=-1]
