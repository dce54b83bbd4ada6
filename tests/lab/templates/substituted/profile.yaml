tosca_definitions_version: tosca_2_0
profile: org.example.store:1.0
node_types:
  Store: {}
