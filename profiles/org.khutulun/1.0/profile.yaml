tosca_definitions_version: tosca_2_0

profile: org.khutulun:1.0

description: >-
  Khutulun's built-in types: containers and processes, their ports, directories and packages, the connections between
  them, and policies for replica counts, placement and health checks.

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- mesh.yaml
- operations.yaml
- certificates.yaml
- sites.yaml
- nodes.yaml
- workloads.yaml
- machines.yaml
- policies.yaml

functions:

  text:
    description: >-
      Converts a value to a string as YAML writes it, so 8080 gives "8080". Use it for environment variables and command
      lines, which accept only strings.
    signatures:
    - { arguments: [ integer ], result: string }
    - { arguments: [ float ], result: string }
    - { arguments: [ boolean ], result: string }
    - { arguments: [ string ], result: string }
