# The image's volume /var/lib/postgresql/data is below the mount.
services:
  db:
    image: postgres:17
    restart: always
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: tiger-lily }
    volumes: ["pgdata:/var/lib/postgresql"]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1], interval: 2s }
    x-khutulun:
      backup: { to: "${BACKUPS:-/var/backups/orders}", schedule: by-hand, stop: false }
volumes:
  pgdata:
