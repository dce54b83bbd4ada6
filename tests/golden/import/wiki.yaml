tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    WIKI_DB_PASSWORD: { type: string, metadata: { khutulun.secret: true } }

  node_templates:
    net: { type: Network } # members run on one host, and reach each other by name

    wiki:
      type: Container
      properties:
        image: registry.example.org/wiki:2
        environment:
          DB_TYPE: postgres
          DB_HOST: db
          DB_PORT: "5432"
          # decide: DB_PASS looks like a secret, and would be stored unencrypted in the cluster state
          # khutulun secret set wiki-db-pass, then import again with --replace --secret DB_PASS=wiki-db-pass
          DB_PASS: { $get_input: WIKI_DB_PASSWORD }
        allow_new_privileges: true
      requirements:
        - network: net
        - port: http
        - dependency: db
    http: { type: Port, properties: { port: 3000 } }

    db:
      type: Container
      properties:
        image: docker.io/library/postgres:17-alpine
        environment:
          # decide: POSTGRES_PASSWORD looks like a secret, and would be stored unencrypted in the
          # cluster state
          # khutulun secret set wiki-db-pass, then import again with --replace --secret POSTGRES_PASSWORD=wiki-db-pass
          POSTGRES_PASSWORD: { $get_input: WIKI_DB_PASSWORD }
        allow_new_privileges: true
      requirements:
        - network: net
        - directory:
            node: db-data
            relationship: { properties: { inside: /var/lib/postgresql/data } }
    # differs: ./db is now under /srv/wiki instead of next to the compose file; --in-place keeps
    # the current path
    db-data: { type: Directory, properties: { path: /srv/wiki/db, keep: true } }
