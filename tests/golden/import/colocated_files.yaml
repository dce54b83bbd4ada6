tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    web:
      type: Container
      properties:
        image: registry.example.org/web:1
        files:
          # differs: ./nginx/default.conf is mounted read-only, because the container gets a copy
          # If the program writes to the file, use --in-place; otherwise add ":ro"
          /etc/nginx/conf.d/default.conf: default
        inline_files:
          # differs: ./php/default.conf is mounted read-only, because the container gets a copy
          # If the program writes to the file, use --in-place; otherwise add ":ro"
          /etc/php/default.conf: |
            [php]
        restart: "no"
        may_exit: true
        aliases: [colocated-files-web-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # decide: ./missing.conf is missing: the container mounts /srv/colocated-files/missing.conf
        # from its host
        podman_arguments:
          - --volume
          - /srv/colocated-files/missing.conf:/etc/missing.conf
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      artifacts: { default: { type: File, file: colocated_files/nginx/default.conf } }
      requirements:
        - network: net
