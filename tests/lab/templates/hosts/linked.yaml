tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    pages: { type: Directory, properties: { path: /opt/pages, source: tmpfs, filesystem: tmpfs } }
    app:
      type: Process
      properties: { command: [sleep, infinity] }
      requirements: [{ directory: pages }]
