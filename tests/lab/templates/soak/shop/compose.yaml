x-app: &app
  build: { context: app, args: { BUILD: "${BUILD}" } }
  restart: always
  environment: &variables
    OWNER: "${OWNER}"
    RELEASE: "${RELEASE}"
    PGHOST: db
    PGUSER: postgres
    PGPASSWORD: "${DB_PASSWORD}"
    PGCONNECT_TIMEOUT: "10"

services:
  db:
    image: localhost/postgres:1
    restart: always
    command:
      - sh
      - -ec
      - |
          chown postgres /data
          if [ ! -e /data/db ]; then
            rm -rf /data/new
            echo "$$DB_PASSWORD" > /tmp/password
            su postgres -c 'initdb --no-sync --auth md5 --pwfile /tmp/password /data/new'
            echo 'host all all all md5' >> /data/new/pg_hba.conf
            mv /data/new /data/db
          fi
          exec su postgres -c "exec postgres -D /data/db -h '*' -k /tmp -B 16MB"
    stop_signal: SIGINT
    environment: { DB_PASSWORD: "${DB_PASSWORD}" }
    volumes: ["rows:/data"]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres], interval: 30s }
    x-khutulun: { backup: { to: /mnt/lab/backup, schedule: by-hand, keep: 2 } }
  migrate:
    <<: *app
    command: [app, migrate]
    restart: "no"
    depends_on: { db: { condition: service_healthy } }
    # A program that needs the migration always runs on another host.
    deploy: { placement: { constraints: ["node.labels.not-${FILES_HOST} == yes"] } }
  web:
    <<: *app
    command: [app, web]
    environment: { <<: *variables, WEB_TOKEN: "${WEB_TOKEN}" }
    depends_on: { migrate: { condition: service_completed_successfully } }
    expose: [80]
    x-sites:
      - "${OWNER}.example.org"
      - { site: "${OWNER}.example.org/admin", login: staff, allow: ["${ALLOW:-203.0.113.0/24}"] }
    healthcheck: { test: [CMD, wget, -qO/dev/null, "http://127.0.0.1/"], interval: 30s }
    deploy: { replicas: 2 }
  files:
    image: localhost/psql:1
    restart: always
    command:
      - sh
      - -c
      - |
          trap 'exit 0' TERM
          echo "soak: started ${OWNER} ${RELEASE}"
          echo ${OWNER} >> /uploads/owners
          sleep 999999 & wait
    depends_on: { migrate: { condition: service_completed_successfully } }
    volumes: ["./uploads:/uploads"]
    deploy: { placement: { constraints: ["node.hostname == ${FILES_HOST}"] } }

volumes:
  rows:
