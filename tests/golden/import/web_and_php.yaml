tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    UID: { type: string, default: "1000" }
    GID: { type: string, default: "1000" }

  node_templates:
    net: { type: Network } # members run on one host, and reach each other by name

    web:
      type: Container
      properties:
        image: docker.io/library/nginx:alpine
        files: { /etc/nginx/conf.d/default.conf: nginx }
        allow_new_privileges: true
      artifacts: { nginx: { type: File, file: web_and_php/docker/nginx.conf } }
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - directory: { node: files, relationship: { properties: { inside: /var/www/html } } }
    http: { type: Port, properties: { port: 8080 } }
    # differs: ./ is now under /srv/web-and-php instead of next to the compose file; --in-place
    # keeps the current path
    # Copy the contents: mkdir -p /srv/web-and-php; cd web_and_php; cp -a --parents ./ /srv/web-and-php
    files: { type: Directory, properties: { path: /srv/web-and-php, keep: true } }

    php:
      type: Container
      properties:
        user: { $concat: [{ $get_input: UID }, ":", { $get_input: GID }] }
        allow_new_privileges: true
      artifacts: { containerfile: { type: File, file: web_and_php/docker/php/Dockerfile } }
      requirements:
        - network: net
        - directory: { node: files, relationship: { properties: { inside: /var/www/html } } }
