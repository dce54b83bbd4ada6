tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    web: { type: Container, properties: { image: "h2:5000/web:one" } }
    clock: { type: Package, properties: { names: { debian: lab-clock } } }
    app:
      type: Process
      properties: { command: [lab-clock, "1000"] }
      requirements: [{ package: clock }]
    pet:
      type: Module
      properties:
        environment: { TF_CLI_CONFIG_FILE: /mnt/lab/tofurc, SSL_CERT_FILE: /mnt/lab/proxy.pem }
      artifacts:
        main: { type: File, file: main.tf }
  policies:
    - where: { type: Placement, targets: [web, app, pet], properties: { hosts: [h1] } }
