services:
  web:
    build: .
    restart: always
    ports: ["8080:80"]
    environment:
      DB_PASSWORD: ${DB_PASSWORD}
  side:
    image: localhost/checked:one
    restart: always
