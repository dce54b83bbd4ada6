tosca_definitions_version: tosca_2_0

description: A container with variables, a private file and a volume. The scenario writes the file `key`.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    password: { type: string }

  node_templates:
    data: { type: Directory }

    db:
      type: Container
      properties:
        image: localhost/writer:one
        environment:
          PASSWORD: { $get_input: password }
          ODD: " \"a\" $b \\c #d "
          LINES: { $concat: ["two \"$a\"\n", { $get_input: password }] }
        files: { /key: key }
      artifacts:
        key: { type: File, file: key }
      requirements:
        - directory: { node: data, relationship: { properties: { inside: /data } } }
