tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # lost: network "proxy" is external, but would be private to this service
    # For a reverse proxy, remove "external": the cluster's front serves the names in proxy labels or "x-sites".
    # To reach another project's container, list that project's file under "include", and join its network instead.
    # Or publish the container's port with "x-khutulun: { open_to: [cluster] }", and connect to its host's address
    proxy: { type: Network, properties: { elastic: true, isolated: true } }

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        restart: "no"
        may_exit: true
        aliases: [shared-network-app-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments: [--sysctl=net.ipv4.ip_unprivileged_port_start=0, --pids-limit=-1]
      requirements:
        - network: proxy
