tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    http:
      type: Port
      properties: { port: 80 }

    # The program runs as user "nobody" and listens on a privileged port.
    web:
      type: Process
      properties:
        command: [python3, -m, http.server, "80"]
        user: nobody
      requirements:
        - port: http
