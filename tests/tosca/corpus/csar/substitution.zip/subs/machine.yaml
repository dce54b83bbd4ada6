tosca_definitions_version: tosca_2_0
imports:
- /types/types.yaml
service_template:
  substitution_mappings:
    node_type: Machine
    capabilities:
      host: [ inner, host ]
  node_templates:
    inner: { type: Machine }
