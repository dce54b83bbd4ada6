tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    FORUM_VERSION: { type: string, default: "3.2" }
    FORUM_PORT: { type: integer, default: 8090 }
    SMTP_HOST: { type: string, default: "" }
    # decide: ADMIN_MAIL has no value, and no default
    # Set each required input with --input NAME=…
    ADMIN_MAIL: { type: string, description: who gets the mails }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    forum:
      type: Container
      properties:
        image: { $concat: ["docker.io/example/forum:", { $get_input: FORUM_VERSION }] }
        environment:
          FORUM_URL: { $concat: ["http://localhost:", { $text: [{ $get_input: FORUM_PORT }] }] }
          SMTP_HOST: { $get_input: SMTP_HOST }
          ADMIN_MAIL: { $get_input: ADMIN_MAIL }
          PRICE: 5$
        restart: on-failure
        aliases: [forum.example.org]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments:
          - --hostname
          - forum.example.org
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
        - directory: { node: uploads, relationship: { properties: { inside: /var/www/uploads } } }
    http:
      type: Port
      properties: { port: { $get_input: FORUM_PORT }, forward_to_container: true }
    uploads: { type: Directory, properties: { keep: true, single_copy: true } }

  policies:
    - forum-restarts: { type: Restart, targets: [forum], properties: { limit: 6 } }
