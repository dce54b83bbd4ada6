tosca_definitions_version: tosca_2_0

imports:
  - profile: org.example.banners:1.0

service_template:
  inputs:
    text: { type: string, default: hello }
  node_templates:
    banner:
      type: Banner
      properties: { text: { $get_input: text } }
