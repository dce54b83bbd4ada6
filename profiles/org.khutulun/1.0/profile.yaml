tosca_definitions_version: tosca_2_0

profile: org.khutulun:1.0

description: >-
  What Khutulun itself can run: containers and bare processes, the ports, directories and packages that they need, the
  connections between them, and the policies that say how many, where and when they count as ready.

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- mesh.yaml
- operations.yaml
- certificates.yaml
- nodes.yaml
- workloads.yaml
- machines.yaml
- policies.yaml

functions:

  text:
    description: >-
      The value as text, the way YAML writes it: 8080 gives "8080". For environments and command lines, which hold
      strings only.
    signatures:
    - { arguments: [ integer ], result: string }
    - { arguments: [ float ], result: string }
    - { arguments: [ boolean ], result: string }
    - { arguments: [ string ], result: string }
