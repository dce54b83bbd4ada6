tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    net: { type: Network } # members run on one host, and reach each other by name

    site:
      type: Container
      properties:
        # decide: the image is built from "folder_build", but a template cannot include a build
        # folder
        # Build it on the hosts that run it: podman build --tag example/site folder_build
        image: docker.io/example/site
        allow_new_privileges: true
      requirements:
        - network: net
        - port: { node: http, relationship: { properties: { inside: 80 } } }
    http: { type: Port, properties: { port: 8080 } }

    tool:
      type: Container
      properties:
        # decide: the image is built from "folder_build/tool", but a template cannot include a build
        # folder
        # Build it on the hosts that run it: podman build --tag localhost/folder-build-tool --file folder_build/tool/Containerfile.tool folder_build/tool
        image: localhost/folder-build-tool:latest
        pull: never
        allow_new_privileges: true
      requirements:
        - network: net
