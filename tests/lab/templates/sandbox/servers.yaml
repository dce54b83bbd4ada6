tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    http: { type: Port, properties: { port: 81 } }
    web:
      type: Process
      artifacts:
        config: { type: RenderedFile, file: nginx.conf.j2 }
      properties:
        command: [/usr/sbin/nginx, -e, stderr, -c, { $get_artifact: [SELF, config] }]
        reload_signal: HUP
      requirements: [{ port: http }]
    cache-data: { type: Directory }
    cache:
      type: Process
      properties:
        command: [redis-server, --port, "6380", --dir, { $get_attribute: [cache-data, path] }]
      requirements: [{ directory: cache-data }]
    db-data: { type: Directory }
    db:
      type: Process
      properties:
        command:
          - sh
          - -c
          - test -f "$PGDATA/PG_VERSION" || initdb -U app; exec postgres -k /tmp
        environment:
          PATH: /usr/lib/postgresql/17/bin:/usr/bin:/bin
          PGDATA: { $get_attribute: [db-data, path] }
          PGHOST: /tmp
          PGPORT: "5433"
          PGUSER: app
      requirements: [{ directory: db-data }]
  policies:
    - health:
        type: HealthCheck
        targets: [db]
        properties: { command: [pg_isready, -d, postgres], timeout: 20 s }
