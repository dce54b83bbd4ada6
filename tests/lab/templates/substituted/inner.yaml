tosca_definitions_version: tosca_2_0

description: Programs whose names get a dot from the substitution.

imports:
  - profile: org.khutulun:1.1
  - profile: org.example.store:1.0

service_template:
  substitution_mappings: { node_type: Store }
  node_templates:
    server:
      type: Process
      properties:
        command: [sh, -c, 'echo "PASSWORD=[$PASSWORD]"; exec sleep infinity']
        secret_values: { PASSWORD: password }
    greeter:
      type: Process
      properties:
        command: [sh, -c, 'echo "GREETING=[$GREETING]"; exec sleep infinity']
        environment: { GREETING: hello }
