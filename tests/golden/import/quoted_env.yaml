tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  metadata: { khutulun.private_values: true }
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        environment: { NAME: with blanks, LEVEL: high }
        secret_values:
          # decide: set secret "quoted-env--app-env-token" to the value of TOKEN in app.env, unless
          # you have deployed the compose file before
          # khutulun secret set quoted-env--app-env-token
          TOKEN: quoted-env--app-env-token
        restart: "no"
        may_exit: true
        aliases: [quoted-env-app-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
