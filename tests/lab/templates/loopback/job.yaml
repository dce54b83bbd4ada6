tosca_definitions_version: tosca_2_0

description: A job that serves a port on a loopback address until it is cancelled.

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    web:
      type: Container
      properties:
        image: localhost/web:one
        pull: never
        schedule: by-hand
        podman_arguments: ["-p127.0.0.1:8081:80"]
