tosca_definitions_version: tosca_2_0

description: A box, and a process inside it.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    image: { type: string, default: "localhost/box:one" }
    packages: { type: list, entry_schema: string, default: [] }
    user: { type: string, required: false }
  node_templates:
    tools:
      type: Box
      properties:
        image: { $get_input: image }
        packages: { $get_input: packages }
        user: { $get_input: user }
        secrets: { KEY: key }
        podman_arguments: [--pids-limit=0]
    job:
      type: Process
      properties:
        command: [sh, -c, 'echo "$(id -un) in $(cat /version) knows $(cat $KEY)"; exec sleep 9999']
      requirements: [inside: tools]
