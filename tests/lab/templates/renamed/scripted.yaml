tosca_definitions_version: tosca_2_0
description: Software and a relationship whose slow teardown removes the file that their setup creates.
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    old_cron:
      type: Software
      interfaces:
        standard:
          operations:
            configure: { primary: { type: Script, file: set_up.sh } }
            delete: { primary: { type: Script, file: tear_down.sh } }
    sql: { type: Port, properties: { open_to: [connections] } }
    db:
      type: Process
      properties: { command: [sleep, infinity] }
      interfaces:
        standard: { operations: { delete: { primary: { type: Script, file: tear_down.sh } } } }
      requirements: [{ port: sql }]
    old_client:
      type: Process
      properties: { command: [sleep, infinity] }
      requirements:
        - connection:
            node: db
            relationship:
              type: Connection
              interfaces:
                configure:
                  operations:
                    add_source: { primary: { type: Script, file: set_up.sh } }
                    remove_source: { primary: { type: Script, file: tear_down.sh } }
  policies:
    - first: { type: Placement, targets: [db], properties: { hosts: [h1] } }
    - second: { type: Placement, targets: [old_client, old_cron], properties: { hosts: [h2] } }
