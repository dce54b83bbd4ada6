tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    files:
      type: Container
      properties:
        image: registry.example.org/files:1
        restart: "no"
        may_exit: true
        aliases: [storage-files-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments:
          - --tmpfs
          - /tmp
          - --tmpfs
          - /run
          - --tmpfs
          - /var/tmp:size=64m
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - directory: { node: library, relationship: { properties: { inside: /library } } }
        - directory: { node: disk, relationship: { properties: { inside: /disk } } }
        - directory: { node: cache, relationship: { properties: { inside: /cache } } }
        - directory:
            node: media
            relationship: { properties: { inside: /media, read_only: true } }
        - directory: { node: files-scratch, relationship: { properties: { inside: /scratch } } }
        - directory: { node: library, relationship: { properties: { inside: /again } } }
    library:
      type: Directory
      properties:
        path: /mnt/storage/library
        source: nas.example.org:/export/library
        options: ro,nfsvers=4
        keep: true
        single_copy: true
    disk: { type: Directory, properties: { path: /srv/disk, keep: true, single_copy: true } }
    # lost: volume "cache" is external, but becomes a new, empty directory of this service
    # To keep its data, mount the volume's folder by its absolute path, or copy the data after the deploy
    cache: { type: Directory, properties: { keep: true, single_copy: true } }
    media: { type: Directory, properties: { path: /srv/media, keep: true } }
    files-scratch: { type: Directory }
