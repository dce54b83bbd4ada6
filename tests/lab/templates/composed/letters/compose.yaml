# A document archive: a web server, its backing service, a database and a converter.
services:
  broker:
    image: localhost/web:one
    restart: unless-stopped

  db:
    image: localhost/writer:one
    restart: unless-stopped
    volumes:
      - rows:/data

  webserver:
    image: localhost/web:two
    restart: unless-stopped
    depends_on: [db, broker]
    ports: ["8000:80"]
    volumes:
      - ./export:/export
    env_file: letters.env

  converter:
    image: localhost/visitor:one
    restart: unless-stopped
    environment: { SERVER_ADDRESS: broker, SERVER_PORT: 80 }

volumes:
  rows:
