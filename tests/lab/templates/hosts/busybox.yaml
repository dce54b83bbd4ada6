tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    http: { type: Port, properties: { port: 8080 } }
    web:
      type: Process
      properties: { command: [busybox, httpd, -f, -p, "8080", -h, /etc] }
      requirements: [{ port: http }]
