x-app: &app
  build: ./app
  environment:
    REDIS_HOST: redis
services:
  redis:
    image: redis:one
    restart: unless-stopped
    command: redis-server --protected-mode no --dir /data
    tmpfs: [/data]
  migrate:
    <<: *app
    command: "true"
  web:
    <<: *app
    restart: unless-stopped
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_started }
    volumes: ["uploads:/data"]
    healthcheck: { test: [CMD, wget, -qO-, "http://127.0.0.1:3000/"], interval: 10s }
    x-sites: [{ site: "${SITE:-shop.example.org}", port: 3000 }]
    deploy: { replicas: 2 }
  worker:
    <<: *app
    command: [sh, -c, "trap 'exit 0' TERM; sleep 9999 & wait"]
    restart: unless-stopped
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_started }
volumes:
  uploads:
    x-khutulun:
      share: /mnt/shared
      backup: { to: "${BACKUPS:-/mnt/lab/backups/production}" }
