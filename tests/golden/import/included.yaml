tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  # lost: the included file, "https://example.org/compose.yaml", was not read, because it is
  # outside the folder of the compose file
  # Copy the file into that folder, and import again
  node_templates:
    net: { type: Network } # members run on one host, and reach each other by name

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:17
        files: { /docker-entrypoint-initdb.d/init.sql: init }
        allow_new_privileges: true
      artifacts: { init: { type: File, file: included/database/init.sql } }
      requirements:
        - network: net

    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        allow_new_privileges: true
      requirements:
        - network: net
        - dependency: db
