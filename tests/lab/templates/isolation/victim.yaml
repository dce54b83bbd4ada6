tosca_definitions_version: tosca_2_0

description: A process and a container, each with data, a secret and a variable.

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    password: { type: string }

  node_templates:
    data: { type: Directory }
    volume: { type: Directory }

    app:
      type: Process
      properties:
        command: [sh, -c, 'cat "$KEY" > "$DATA/rows" && exec sleep infinity']
        environment:
          PASSWORD: { $get_input: password }
          DATA: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
        secrets: { KEY: victim-key }
      requirements:
        - directory: data

    box:
      type: Container
      properties:
        image: localhost/web:one
        command: [sh, -c, 'cat "$KEY" > /volume/rows && exec web']
        environment:
          PASSWORD: { $get_input: password }
        secrets: { KEY: victim-key }
      requirements:
        - directory: { node: volume, relationship: { properties: { inside: /volume } } }
