services:
  web:
    image: localhost/web:${VERSION}
    restart: always
    environment: { PASSWORD: "${PASSWORD}" }
    volumes: ["uploads:/data"]
    expose: [80]
    x-sites: [shop.example.org]
    deploy: { update_config: { order: start-first } }
  client:
    image: localhost/web:one
    restart: always

volumes:
  uploads:
