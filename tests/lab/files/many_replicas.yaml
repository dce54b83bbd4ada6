tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  inputs:
    version: { type: string }
  node_templates:
    app:
      type: Process
      properties:
        command: [sleep, infinity]
        environment: { VERSION: { $get_input: version } }
  policies:
    - count: { type: Redundancy, targets: [app], properties: { min: 0, max: 1000 } }
    - update: { type: Update, targets: [app], properties: { parallel: 1000, min_uptime: 0 s } }
