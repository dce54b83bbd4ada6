tosca_definitions_version: tosca_2_0

description: Runs a Python plugin on every host.

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    socket:
      type: Directory
      properties: { content: scratch, mode: "0700" }
    plugin:
      type: Process
      properties:
        command: [python3, { $get_artifact: [SELF, program] }]
        working_directory: "{{SOCKET_DIR}}"
        auto_environment: true
        restart: always
      artifacts:
        program: { type: File, file: plugin.py }
      requirements:
        - directory: socket

  policies:
    - everywhere: { type: Placement, targets: [plugin], properties: { each_host: true } }
