services:
  web:
    image: localhost/web:one
    ports: ["8100:80"]
    healthcheck: { test: [CMD, wget, -qO-, "http://127.0.0.1/"], interval: 10s }
    restart: always
