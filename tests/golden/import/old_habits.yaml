# docker-compose up -d

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    db:
      type: Container
      properties:
        image: docker.io/library/mysql:5.7
        restart: always
        environment:
          # decide: MYSQL_ROOT_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # To store it as a secret, move the value to .env and write ${MYSQL_ROOT_PASSWORD} here
          MYSQL_ROOT_PASSWORD: somewordpress
          MYSQL_DATABASE: wordpress
          MYSQL_USER: wordpress
          # decide: MYSQL_PASSWORD looks like a secret, and would be stored unencrypted in the cluster
          # state
          # To store it as a secret, move the value to .env and write ${MYSQL_PASSWORD} here
          MYSQL_PASSWORD: wordpress
        aliases: [old-habits-db-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - directory: { node: db_data, relationship: { properties: { inside: /var/lib/mysql } } }
    db_data: { type: Directory, properties: { keep: true, single_copy: true } }

    wordpress:
      type: Container
      properties:
        # decide: the image has no pinned version, so hosts may pull different versions
        image: docker.io/library/wordpress:latest
        restart: always
        environment:
          WORDPRESS_DB_HOST: db:3306
          WORDPRESS_DB_USER: wordpress
          # decide: WORDPRESS_DB_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # To store it as a secret, move the value to .env and write ${WORDPRESS_DB_PASSWORD} here
          WORDPRESS_DB_PASSWORD: wordpress
        aliases: [old-habits-wordpress-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - dependency: db
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - directory:
            node: wp-content
            relationship: { properties: { inside: /var/www/html/wp-content } }
    http: { type: Port, properties: { port: 8000, forward_to_container: true } }
    # differs: ./wp-content is now under /srv/old-habits; --in-place keeps the current path
    wp-content:
      type: Directory
      properties: { path: /srv/old-habits/wp-content, keep: true, single_copy: true }
