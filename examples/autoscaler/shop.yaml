tosca_definitions_version: tosca_2_0

description: >-
  An autoscaled web server. Each replica reports its load, and a ten-line script adjusts the number of replicas.

imports:
- profile: org.khutulun:1.1

service_template:

  inputs:
    copies:
      type: integer
      default: 1
      # The script cannot exceed these bounds.
      validation: { $and: [ { $greater_or_equal: [ $value, 1 ] }, { $less_or_equal: [ $value, 8 ] } ] }

  node_templates:

    http: { type: Port }

    web:
      type: Process
      properties:
        command: [ python3, { $get_artifact: [ SELF, program ] } ]
        auto_environment: true
        mesh: true
      artifacts:
        program: { type: Script, file: web.py }
      requirements:
      - port: http

    scaler:
      type: Process
      properties:
        command: [ sh, { $get_artifact: [ SELF, program ] } ]
        mesh: true
      artifacts:
        program: { type: Script, file: scaler.sh }
      requirements:
      - watch: web

  policies:
  - many: { type: Redundancy, targets: [ web ], properties: { min: 1, max: { $get_input: copies } } }
  - scaling: { type: Control, targets: [ scaler ], properties: { inputs: [ copies ], every: 30 s } }

  outputs:
    url:
      description: The URL of the first replica.
      value: { $concat: [ "http://", { $get_attribute: [ http, address ] }, ":", { $text: [ { $get_attribute: [ http, port ] } ] } ] }
