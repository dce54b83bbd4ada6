tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    # Installed from the host's package sources.
    clock: { type: Package, properties: { names: { debian: lab-clock } } }

    # Preinstalled on every Debian host.
    editor: { type: Package, properties: { names: { debian: sed } } }

    app:
      type: Process
      properties: { command: [lab-clock, "1000"] }
      requirements:
        - package: clock
        - package: editor
