tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  node_templates:
    program:
      type: Package
      properties: { names: { debian: acme } }
      artifacts: { deb: { type: File, file: acme.deb } }
    app: { type: Process, properties: { command: [acme] }, requirements: [{ package: program }] }
