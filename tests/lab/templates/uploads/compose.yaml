services:
  web:
    build: app
    restart: always
    expose: [8080]
    volumes: ["uploads:/data"]
    x-sites: [shop.example.org]
    healthcheck: { test: [CMD, wget, -qO/dev/null, "http://127.0.0.1:8080/"] }
    deploy: { replicas: 2 }

volumes:
  uploads:
