tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
  - { profile: org.example.folder:1.0, namespace: own }
service_template:
  node_templates:
    box:
      type: own:Folder
      properties: { mode: "750" }
