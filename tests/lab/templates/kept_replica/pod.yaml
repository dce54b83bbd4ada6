tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    image: { type: string, default: "localhost/web:one" }
  node_templates:
    pod: { type: Pod }
    server:
      type: Container
      properties: { image: { $get_input: image } }
      requirements: [{ pod: pod }]
  policies:
    - gently: { type: Update, targets: [server], properties: { order: start-first } }
