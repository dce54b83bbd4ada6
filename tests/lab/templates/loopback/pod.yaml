tosca_definitions_version: tosca_2_0

description: A pod on podman's default network, with a port on a loopback address.

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    group:
      type: Pod
      properties: { podman_arguments: [-p, "127.0.0.1:8081:80"] }
    web:
      type: Container
      properties: { image: "localhost/web:one", pull: never }
      requirements:
        - pod: group
