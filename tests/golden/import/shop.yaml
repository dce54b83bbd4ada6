tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    backend:
      type: Container
      properties:
        restart: always
        secret_files:
          # decide: set secret "shop--db-password" to the file's content, unless you have deployed the
          # compose file before
          # khutulun secret set shop--db-password --file shop/db/password.txt
          /run/secrets/db-password: shop--db-password
        aliases: [shop-backend-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts:
        containerfile:
          type: Containerfile
          file: shop/backend/Dockerfile
          properties: { target: server, arguments: { VERSION: "7" } }
        context: { type: Folder, file: shop/backend }
      requirements:
        - network: net
        - dependency: db

    db:
      type: Container
      properties:
        # The image is there for arm64 too.
        image: docker.io/library/mariadb:11
        command: [--default-authentication-plugin=mysql_native_password]
        restart: always
        secret_files:
          # decide: set secret "shop--db-password" to the file's content, unless you have deployed the
          # compose file before
          # khutulun secret set shop--db-password --file shop/db/password.txt
          /run/secrets/db-password: shop--db-password
        environment: { MYSQL_DATABASE: example, MYSQL_ROOT_PASSWORD_FILE: /run/secrets/db-password }
        aliases: [shop-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: db-data, relationship: { properties: { inside: /var/lib/mysql } } }
    db-data: { type: Directory, properties: { keep: true, single_copy: true } }

    proxy:
      type: Container
      properties:
        image: docker.io/library/nginx:1.29
        files: { /etc/nginx/conf.d/default.conf: nginx }
        restart: "no"
        aliases: [shop-proxy-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts: { nginx: { type: File, file: shop/proxy/nginx.conf } }
      requirements:
        - network: net
        - port: http
        - dependency: backend
    http: { type: Port, properties: { port: 80, forward_to_container: true } }

  policies:
    - db-answers:
        type: HealthCheck
        targets: [db]
        properties:
          command: [/bin/sh, -c, mariadb-admin ping -h 127.0.0.1 || exit 1]
          inside: true
          interval: 3 s
          timeout: 30 s
          start: 45 s
