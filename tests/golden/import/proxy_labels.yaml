tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    traefik:
      type: Container
      properties:
        image: docker.io/library/traefik:v3.5
        command: [--providers.docker=true, "--entrypoints.web.address=:80"]
        restart: "no"
        aliases: [proxy-labels-traefik-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        # decide: the container controls the container engine as root, and gets podman's socket
        # instead of Docker's
        # To allow this: systemctl enable --now podman.socket
        # lost: ./acme.json is not copied: the container mounts /srv/proxy-labels/acme.json from its
        # host instead
        # To keep the current path, use --in-place. Or copy the data to that host: install -D -m 600 proxy_labels/acme.json /srv/proxy-labels/acme.json
        podman_arguments:
          - --volume
          - /run/podman/podman.sock:/var/run/docker.sock:ro
          - --volume
          - /srv/proxy-labels/acme.json:/acme.json
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: http
        - port: https
    http: { type: Port, properties: { port: 80, forward_to_container: true } }
    https: { type: Port, properties: { port: 443, forward_to_container: true } }

    whoami:
      type: Container
      properties:
        image: docker.io/traefik/whoami:v1.11
        labels:
          traefik.enable: "true"
          # decide: the service names no port, so its sites use the container's port 80
          # Name the port: x-sites: [{ site: shop.example.org, port: 8080 }]
          # decide: the service has no health check, so its sites may be down during an update
          # Add "healthcheck", even if the image has a HEALTHCHECK. A container without data is then replaced without a gap
          traefik.http.routers.whoami.rule: Host(`whoami.example.org`)
        restart: "no"
        aliases: [proxy-labels-whoami-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: net
        - port: { node: whoami-site, relationship: { properties: { inside: 80 } } }
    whoami-site:
      type: Port
      properties:
        # differs: whoami.example.org is converted from a proxy's label, and is served by the
        # cluster's front
        # To turn the conversion off, add "x-sites: []" to the service
        sites: [whoami.example.org]
        open_to: [connections]
