tosca_definitions_version: tosca_2_0

description: A module that notes what it makes and destroys, and a process that has its output.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    name: { type: string, default: www }
    pause: { type: string, default: "0" }
    program: { type: string, default: tofu }
  node_templates:
    record:
      type: Module
      properties:
        inputs: { name: { $get_input: name }, pause: { $get_input: pause } }
        secret_values: { TF_VAR_token: token }
        program: { $get_input: program }
        provider_mirror: /srv
      artifacts:
        main: { type: File, file: main.tf }
    user:
      type: Process
      properties:
        command: [
          sh,
          -c,
          'echo "uses $0"; exec sleep 9999',
          { $get_attribute: [record, outputs, fqdn] },
        ]
      requirements: [dependency: record]
