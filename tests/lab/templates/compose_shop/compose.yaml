# PostgreSQL, a migration job and a web application. The image "shop" is the database image under another name.
x-app: &app
  image: registry.example.org/shop:${VERSION}
  environment:
    VERSION: ${VERSION}
    DATABASE_URL: postgres://shop:${DB_PASSWORD}@db/shop

services:
  db:
    image: postgres:17
    restart: unless-stopped
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: "${DB_PASSWORD}" }
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: "pg_isready -h 127.0.0.1 -U shop", interval: 2s, start_period: 60s }
    x-khutulun:
      backup: { to: /mnt/lab/backup, schedule: by-hand }
  migrate:
    <<: *app
    command:
      - sh
      - -c
      - psql "$$DATABASE_URL" -c "CREATE TABLE IF NOT EXISTS migrations (version text); INSERT INTO migrations VALUES ('$$VERSION')"
    depends_on:
      db: { condition: service_healthy }
  web:
    <<: *app
    command: sh /web.sh
    restart: unless-stopped
    volumes: ["./web.sh:/web.sh:ro"]
    ports: ["8080:80"]
    healthcheck: {
      test: "wget -qO- 127.0.0.1 | grep -q migrations",
      interval: 2s,
      start_period: 10s,
    }
    depends_on:
      migrate: { condition: service_completed_successfully }
    deploy:
      replicas: 3
      update_config: { parallelism: 1, monitor: 1s, failure_action: rollback, order: start-first }

volumes:
  data:
