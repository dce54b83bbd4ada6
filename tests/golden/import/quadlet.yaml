# The web server of the office

tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # lost: AutoUpdate= in [Container] is not supported
    web:
      type: Container
      description: Web server
      properties:
        image: docker.io/library/nginx:1.29
        environment: { TZ: Europe/Berlin, GREETING: hello world }
        labels: { org.example.team: office }
        mount_options: { /usr/share/nginx/html: [Z] }
        restart: always
        allow_new_privileges: true
      requirements:
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - directory:
            node: www
            relationship: { properties: { inside: /usr/share/nginx/html, read_only: true } }
    http: { type: Port, properties: { port: 8080 } }
    # Pages are written by hand.
    www: { type: Directory, properties: { path: /srv/www, keep: true } }

  policies:
    - web-answers:
        type: HealthCheck
        targets: [web]
        properties:
          command: [/bin/sh, -c, "curl -f http://localhost/"]
          inside: true
          interval: 30 s
          timeout: 30 s
          start: 90 s
          restart_after: 3
