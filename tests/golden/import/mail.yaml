tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  metadata: { khutulun.private_values: true }
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    mail:
      type: Container
      properties:
        image: registry.example.org/mailserver:15.1
        files: { /etc/localtime: /etc/localtime }
        restart: always
        stop_timeout: 1 m
        add_capabilities: [NET_ADMIN, AUDIT_WRITE, MKNOD, NET_RAW]
        environment: { LOG_LEVEL: info, ENABLE_AMAVIS: "0" }
        aliases: [mail.example.org, mail-mail-1]
        allow_new_privileges: true
        podman_arguments:
          - --hostname
          - mail.example.org
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: smtp
        - port: smtps
        - port: submission
        - port: imaps
        - directory: { node: mail-mail, relationship: { properties: { inside: /var/mail } } }
        - directory: { node: state, relationship: { properties: { inside: /var/mail-state } } }
    smtp: { type: Port, properties: { port: 25, forward_to_container: true } }
    smtps: { type: Port, properties: { port: 465, forward_to_container: true } }
    submission: { type: Port, properties: { port: 587, forward_to_container: true } }
    imaps: { type: Port, properties: { port: 993, forward_to_container: true } }
    # differs: ./data/mail/ is now under /srv/mail; --in-place keeps the current path
    mail-mail:
      type: Directory
      properties: { path: /srv/mail/data/mail, keep: true, single_copy: true }
    # differs: ./data/state/ is now under /srv/mail; --in-place keeps the current path
    state:
      type: Directory
      properties: { path: /srv/mail/data/state, keep: true, single_copy: true }

  policies:
    - mail-answers:
        type: HealthCheck
        targets: [mail]
        properties:
          command: [/bin/sh, -c, "ss --listening --tcp | grep -P 'LISTEN.+:smtp' || exit 1"]
          inside: true
          timeout: 3 s
          start: 90 s
