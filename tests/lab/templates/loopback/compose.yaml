services:
  web:
    image: localhost/web:one
    pull_policy: never
    restart: always
    ports: ["127.0.0.1:8081:80", "127.0.0.9:8082:80", "127.0.0.1:8083:83/udp", "8080:80"]
