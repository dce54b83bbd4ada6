tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  node_templates:
    daemon:
      type: Software
      interfaces:
        standard:
          operations:
            create: { primary: { type: Script, file: create.sh } }
            start: { primary: { type: Script, file: start.sh } }
            stop: { primary: { type: Script, file: stop.sh } }
