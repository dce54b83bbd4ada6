services:
  web:
    image: localhost/web:one
    ports: ["8080:80"]
    restart: always
    environment: { RELEASE: "${RELEASE:-1}" }
    healthcheck: { test: [CMD, wget, -qO-, "http://127.0.0.1/"], interval: 2s }
    deploy: { mode: global }
  db:
    image: localhost/web:one
    restart: always
    deploy: { placement: { constraints: ["node.hostname == h2"] } }
