tosca_definitions_version: tosca_2_0

description: A module whose provider comes from a mirror.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    words: { type: string, default: "2" }
    program: { type: string, default: tofu }
  node_templates:
    pet:
      type: Module
      properties:
        inputs: { words: { $get_input: words } }
        environment: { TF_VAR_prefixes: '["m", "y"]' }
        program: { $get_input: program }
        provider_mirror: /mnt/lab/providers
      artifacts:
        main: { type: File, file: main.tf }
  outputs:
    name: { type: string, value: { $get_attribute: [pet, outputs, name] } }
