tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    web:
      type: Container
      properties:
        image: docker.io/library/nginx:alpine
        restart: "no"
        aliases: [web-and-php-web-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # lost: ./docker/nginx.conf is not copied: the container mounts
        # /srv/web-and-php/docker/nginx.conf from its host instead
        # To keep the current path, use --in-place. Or copy the data to that host: install -D -m 600 web_and_php/docker/nginx.conf /srv/web-and-php/docker/nginx.conf
        podman_arguments:
          - --volume
          - /srv/web-and-php/docker/nginx.conf:/etc/nginx/conf.d/default.conf
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - directory: { node: files, relationship: { properties: { inside: /var/www/html } } }
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }
    # lost: ./ is not copied: the container mounts /srv/web-and-php from its host instead
    # To keep the current path, use --in-place. Or copy the data to that host: mkdir -p /srv/web-and-php; cp -a web_and_php/. /srv/web-and-php
    files:
      type: Directory
      properties: { path: /srv/web-and-php, keep: true, single_copy: true }

    php:
      type: Container
      properties:
        user: "1000:1000"
        restart: "no"
        may_exit: true
        aliases: [web-and-php-php-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts:
        containerfile: { type: File, file: web_and_php/docker/php/Dockerfile }
        context: { type: Folder, file: web_and_php/docker/php }
      requirements:
        - network: net
        - directory: { node: files, relationship: { properties: { inside: /var/www/html } } }
