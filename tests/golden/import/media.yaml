tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  metadata: { khutulun.private_values: true }
  inputs:
    PUID: { type: string, default: "1000" }
    PGID: { type: string, default: "1000" }

  node_templates:
    player:
      type: Container
      properties:
        image: ghcr.io/example/player:10.10
        # differs: the container uses the host's network, so its ports are not reserved
        host_network: true
        devices: [/dev/dri]
        environment: { PUID: { $get_input: PUID }, PGID: { $get_input: PGID } }
        restart: "no"
        may_exit: true
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--group-add, "109", --pids-limit=-1]
      requirements:
        - directory: { node: player-config, relationship: { properties: { inside: /config } } }
        - directory: { node: media, relationship: { properties: { inside: /media } } }
    player-config:
      type: Directory
      properties: { path: /srv/config/player, keep: true, single_copy: true }
    # differs: ./media is now under /srv/media; --in-place keeps the current path
    media:
      type: Directory
      properties: { path: /srv/media/media, keep: true, single_copy: true }
