tosca_definitions_version: tosca_2_0

imports:
- profile: org.khutulun:1.1

service_template:
  inputs:
    zone: { type: string, default: UTC }

  node_templates:
    # Reserves any free port on the host.
    http:
      type: Port

    clock:
      type: Process
      properties:
        command: [ python3, { $get_artifact: [ SELF, program ] } ]
        auto_environment: true
        environment:
          TZ: { $get_input: zone }
      artifacts:
        program: { type: Script, file: clock.py }
      requirements:
      - port: http

  outputs:
    url:
      value:
        $concat:
        - http://
        - $get_attribute: [ http, address ]
        - ":"
        - $text: [ { $get_attribute: [ http, port ] } ]
        - /
