# An application with its own PostgreSQL. Each writer logs the rows that the database has acknowledged.
x-image: &image
  image: postgres:17
  pull_policy: never
  deploy: { placement: { constraints: [node.hostname==h1] } }
x-client: &client
  <<: *image
  entrypoint: [bash, -c]
  environment: { DATABASE_URL: "postgresql://crm:${DB_PASSWORD}@db/crm" }
x-writer: &writer
  <<: *client
  restart: always
  stop_grace_period: 1s
  depends_on: { migrate: { condition: service_completed_successfully } }
  command:
    - while sleep 0.5; do psql -qAt "$$DATABASE_URL" -c "INSERT INTO rows DEFAULT VALUES RETURNING 'row ' || id"; done
services:
  migrate:
    <<: *client
    depends_on: { db: { condition: service_healthy } }
    command:
      - >-
          psql "$$DATABASE_URL" -c "CREATE EXTENSION IF NOT EXISTS citext; CREATE TABLE IF NOT EXISTS rows (id serial PRIMARY KEY);
          ALTER TABLE rows ADD IF NOT EXISTS name citext"
  web: *writer
  worker: *writer
  forgotten: *writer
  db:
    <<: *image
    restart: always
    environment: { POSTGRES_USER: crm, POSTGRES_PASSWORD: "${DB_PASSWORD}" }
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1, -U, crm], interval: 5s }
volumes:
  data:
