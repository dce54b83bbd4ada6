tosca_definitions_version: tosca_2_0

description: A process and a container with default settings, which run probe.sh at their start.

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    data: { type: Directory }
    volume: { type: Directory }

    app:
      type: Process
      properties:
        command: [sh, -c, 'sh "$PROBE"; exec sleep infinity']
        environment:
          PROBE: { $get_artifact: [SELF, probe] }
          OWN_DATA: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
        secrets: { OWN_SECRET: intruder-key }
      artifacts:
        probe: { type: File, file: probe.sh }
      requirements:
        - directory: data

    box:
      type: Container
      properties:
        image: localhost/web:one
        command: [sh, -c, "sh /probe; exec web"]
        environment: { OWN_DATA: /volume }
        secrets: { OWN_SECRET: intruder-key }
        files: { /probe: probe }
      artifacts:
        probe: { type: File, file: probe.sh }
      requirements:
        - directory: { node: volume, relationship: { properties: { inside: /volume } } }
