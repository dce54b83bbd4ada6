tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        files: { /etc/app/app.toml: app }
        inline_files: { /greeting: hello }
        secret_files:
          # decide: secret "settings--api-key" has no value, because the variable API_KEY is missing
          # khutulun secret set settings--api-key
          /run/secrets/key: settings--api-key
        environment: { API_KEY_FILE: /run/secrets/key }
        restart: "no"
        may_exit: true
        aliases: [settings-app-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      artifacts: { app: { type: File, file: settings/app.toml } }
      requirements:
        - network: net
