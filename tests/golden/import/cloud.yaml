tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    db:
      type: Container
      properties:
        image: docker.io/library/mariadb:lts
        command: [--transaction-isolation=READ-COMMITTED]
        restart: always
        environment: { MYSQL_ROOT_PASSWORD: "", MYSQL_PASSWORD: "", MYSQL_DATABASE: cloud }
        aliases: [mysql, cloud-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: db-data, relationship: { properties: { inside: /var/lib/mysql } } }
    db-data: { type: Directory, properties: { keep: true, single_copy: true } }

    redis:
      type: Container
      properties:
        image: docker.io/library/redis:alpine
        restart: always
        aliases: [cloud-redis-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net

    app:
      type: Container
      properties:
        image: docker.io/example/cloud:31-apache
        restart: always
        environment: { MYSQL_HOST: mysql }
        aliases: [cloud-app-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - directory: { node: cloud, relationship: { properties: { inside: /var/www/html } } }
        - dependency: redis
        - dependency: db
    http: { type: Port, properties: { port: 8080, forward_to_container: true } }
    cloud: { type: Directory, properties: { keep: true, single_copy: true } }

    cron:
      type: Container
      properties:
        image: docker.io/example/cloud:31-apache
        entrypoint: [/cron.sh]
        restart: always
        mount_options: { /var/www/html: [z] }
        aliases: [cloud-cron-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: cloud, relationship: { properties: { inside: /var/www/html } } }
        - dependency: db
        - dependency: redis
