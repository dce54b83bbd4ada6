tosca_definitions_version: tosca_2_0

description: A process in a sandbox, whose directory has quotes in its path.

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    data: { type: Directory, properties: { path: "/srv/it's \"quoted\"" } }
    writer:
      type: Process
      properties:
        command: [sh, -c, "touch written && exec sleep infinity"]
        working_directory: { $get_attribute: [data, path] }
      requirements: [{ directory: data }]
