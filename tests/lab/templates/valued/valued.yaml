tosca_definitions_version: tosca_2_0

description: A program that wants its password in a variable, and tells the digest of what it has got.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    job:
      type: Process
      properties:
        command:
          - sh
          - -c
          - |
              # The shell prints the line itself, because journald may not attribute the output of a short-lived child to the unit.
              echo "$(printf %s "$PASSWORD" | sha256sum)"
              exec sleep 100000
        secret_values:
          PASSWORD: odd
