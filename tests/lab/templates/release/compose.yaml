x-app: &app
  image: localhost/app:latest
  restart: always
  environment: &variables { RELEASE: "${RELEASE}" }
  depends_on: { migrate: { condition: service_completed_successfully } }

services:
  db:
    image: localhost/app:latest
    command: [app, db]
    restart: always
    environment: { PASSWORD: "${DB_PASSWORD}" }
    volumes: ["rows:/data"]
    deploy: { placement: { constraints: ["node.hostname ${DB_HOST:-== h3}"] } }
  migrate:
    <<: *app
    command: [app, migrate]
    restart: "no"
    depends_on: [db]
    deploy: { placement: { constraints: [node.hostname == h1] } }
  web:
    <<: *app
    command: [app, web]
    environment: { <<: *variables, PASSWORD: "${WEB_PASSWORD}" }
    volumes: ["./uploads:/uploads"]
    expose: [80]
    x-sites: ["${SITE:-shop.example.org}"]
    healthcheck: { test: [CMD, wget, -qO-, "http://127.0.0.1/"], interval: 10s }
    deploy:
      placement: { constraints: [node.hostname == h2] }
      update_config: { order: start-first, failure_action: rollback }
  worker:
    <<: *app
    command: [app, worker]
    deploy: { placement: { constraints: [node.hostname == h3] } }

volumes:
  rows:
