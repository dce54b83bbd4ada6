services:
  web:
    build: .
    restart: always
    environment: { NOTES_PASSWORD: "${NOTES_PASSWORD}" }
    volumes: ["data:/data", "./uploads:/uploads"]
    x-sites: [shop.example.org]
    healthcheck: { test: [CMD, wget, -qO-, "http://127.0.0.1/"], interval: 5s }

volumes:
  data:
