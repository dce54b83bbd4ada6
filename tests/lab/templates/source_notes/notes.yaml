# Before the deploy, set the secret db-password.
tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
relationship_types:
  Sql:
    derived_from: Connection
    interfaces:
      configure:
        operations:
          add_source:
            implementation: { primary: { type: Script, file: grant.sh } }
            inputs:
              DIR: {
                type: string,
                value: { $get_attribute: [SELF, TARGET, RELATIONSHIP, directory, 0, TARGET, path] },
              }
              PASSWORD: { type: string, value: { $secret: db-password } }
service_template:
  node_templates:
    python: { type: Package, properties: { names: { debian: python3-venv } } }
    mariadb: { type: Package, properties: { names: { debian: mariadb-server }, start: false } }
    redis: { type: Package, properties: { names: { debian: redis-server }, start: false } }
    nginx: { type: Package, properties: { names: { debian: nginx }, start: false } }
    sql: { type: Port, properties: { open_to: [connections] } }
    dbdata: { type: Directory }
    db:
      type: Process
      properties:
        auto_environment: true
        command: [
          mariadbd,
          --no-defaults,
          --skip-name-resolve,
          "--datadir={{DBDATA_DIR}}",
          "--socket={{DBDATA_DIR}}/sock",
          "--port={{PORT}}",
        ]
      interfaces:
        standard:
          operations:
            create:
              implementation: { primary: { type: Script, file: initdb.sh } }
              inputs: { DIR: { $get_attribute: [dbdata, path] } }
      requirements: [{ package: mariadb }, { port: sql }, { directory: dbdata }]
    resp: { type: Port, properties: { open_to: [connections] } }
    cache:
      type: Process
      properties:
        auto_environment: true
        command: [redis-server, --port, "{{PORT}}", --protected-mode, "no", --save, ""]
      requirements: [{ package: redis }, { port: resp }]
    uploads: { type: Directory, properties: { path: /mnt/lab/pictures, content: shared } }
    http: { type: Port }
    web:
      type: Process
      artifacts:
        code:
          type: SourceFolder
          file: app
          properties:
            packages: [python]
            install: python3 -m venv .venv && pip install -r requirements.txt
            install_inputs: [requirements.txt]
      properties:
        command: [gunicorn, -b, ":{{PORT}}", "notes:app"]
        secrets: { DB_PASSWORD_FILE: db-password }
        environment: { PYTHONUNBUFFERED: "1" }
      requirements:
        - directory: uploads
        - port: http
        - connection: { node: db, relationship: Sql }
        - connection: cache
        - dependency: migrate
    migrate:
      copy: web
      properties: { command: [python, manage.py, migrate], schedule: once }
      requirements: [{ connection: { node: db, relationship: Sql } }]
    worker:
      copy: web
      properties: { command: [python, manage.py, worker] }
      requirements: [
        { connection: { node: db, relationship: Sql } },
        { connection: cache },
        { dependency: migrate },
      ]
    report:
      copy: web
      properties: { command: [python, manage.py, report], schedule: "*:0/2" }
      requirements: [{ connection: { node: db, relationship: Sql } }, { dependency: migrate }]
    public: { type: Port, properties: { port: 8080, open_to: [all] } }
    proxy:
      type: Process
      properties:
        command: [nginx, -e, stderr, -c, { $get_artifact: [SELF, config] }]
        reload_signal: HUP
      artifacts:
        config: { type: RenderedFile, file: nginx.conf.j2 }
      requirements: [
        { package: nginx },
        { port: public },
        { connection: { node: web, relationship: Connections } },
      ]
  policies:
    - replicas: { type: Redundancy, targets: [web], properties: { min: 1, max: 2 } }
    - front: { type: Placement, targets: [proxy], properties: { hosts: [h1] } }
    - web-health: {
        type: HealthCheck,
        targets: [web],
        properties: { path: /health, interval: 3 s, start: 20 s },
      }
    - tcp-health: { type: HealthCheck, targets: [db, cache] }
    - nightly: { type: Backup, targets: [dbdata], properties: { to: /mnt/lab/backup } }
