tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    tuned:
      type: Container
      properties:
        image: registry.example.org/tuned:1
        entrypoint: [/bin/sh, -c]
        command: [echo $HOME; exec tuned]
        memory_limit: 1536 MiB
        memory: 512 MiB
        cpu_limit: 1.5
        drop_capabilities: [ALL]
        working_directory: /work
        restart: "no"
        may_exit: true
        aliases: [options-tuned-1]
        podman_arguments:
          - --read-only
          - --init
          - --tty
          - --interactive
          - --shm-size
          - 256m
          - --pids-limit
          - "200"
          - --sysctl
          - net.core.somaxconn=1024
          - --ulimit
          - nproc=65535
          - --ulimit
          - nofile=20000:40000
          - --add-host
          - host.docker.internal:host-gateway
          - --add-host
          - nas:10.0.0.5
          - --dns
          - "10.0.0.1"
          - --dns
          - "10.0.0.2"
          - --group-add
          - video
          - --userns
          - keep-id
          - --ipc
          - host
          - --stop-signal
          - SIGINT
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
      requirements:
        - network: net
