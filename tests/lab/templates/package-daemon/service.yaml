tosca_definitions_version: tosca_2_0

description: A package that starts its own daemon, and a process on the daemon's port.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    package: { type: string }
  node_templates:
    package: { type: Package, properties: { names: { debian: { $get_input: package } } } }
    http: { type: Port, properties: { port: 8080 } }
    web:
      type: Process
      properties:
        command: [python3, -m, http.server, "8080"]
      requirements:
        - package: package
        - port: http
