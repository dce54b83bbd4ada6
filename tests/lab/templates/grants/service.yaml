tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
interface_types:
  Admin: { operations: { accounts: {} } }
relationship_types:
  Grant:
    derived_from: Dependency
    interfaces:
      configure:
        inputs:
          PASSWORD: { type: string, value: { $secret: db-password } }
        operations:
          add_source: { primary: { type: Script, file: grant.sh } }
          remove_source: { primary: { type: Script, file: revoke.sh } }
node_types:
  Database:
    derived_from: Software
    interfaces:
      admin:
        type: Admin
        operations:
          accounts: { primary: { type: Script, file: accounts.sh } }
  Client:
    derived_from: Process
    properties:
      command: { default: [sh, { $get_artifact: [SELF, program] }] }
      secrets: { required: true, default: { PASSWORD_FILE: db-password } }
    artifacts:
      program: { type: Script, file: client.sh }
service_template:
  node_templates:
    db: { type: Database }
    migrate:
      type: Client
      properties: { schedule: once }
      requirements: [{ dependency: { node: db, relationship: Grant } }]
    web:
      type: Client
      properties: { environment: { SERVES: "yes" } }
      requirements: [{ dependency: { node: db, relationship: Grant } }]
  policies:
    - server: { type: Placement, targets: [db], properties: { hosts: [h1] } }
    - clients: { type: Placement, targets: [migrate, web], properties: { hosts: [h2] } }
