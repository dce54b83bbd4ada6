tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    vault:
      type: Container
      properties:
        image: docker.io/example/vault:1.34
        restart: always
        environment:
          DOMAIN: https://vault.example.org
          SIGNUPS_ALLOWED: "false"
          # decide: ADMIN_TOKEN looks like a secret, and would be stored unencrypted in the cluster
          # state
          # To store it as a secret, move the value to .env and write ${ADMIN_TOKEN} here
          ADMIN_TOKEN: $$argon2id$v=19$m=65540,t=3,p=4$c2FsdA$aGFzaA
        aliases: [vault-vault-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # differs: "127.0.0.1:8000:80" is published directly by podman: the port is not reserved, so
        # a deploy cannot detect conflicts
        podman_arguments:
          - --publish
          - "127.0.0.1:8000:80"
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - directory: { node: vw-data, relationship: { properties: { inside: /data } } }
    # differs: ./vw-data/ is now under /srv/vault; --in-place keeps the current path
    vw-data:
      type: Directory
      properties: { path: /srv/vault/vw-data, keep: true, single_copy: true }
