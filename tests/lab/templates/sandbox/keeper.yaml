tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    data: { type: Directory }
    app:
      type: Process
      properties:
        command:
          - sh
          - -c
          - mkdir -p "$0/deep" && id -u >> "$0/deep/starts" && exec sleep infinity
          - $get_attribute: [data, path]
      requirements: [{ directory: data }]
