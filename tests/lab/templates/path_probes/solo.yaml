services:
  web:
    image: localhost/web:one
    ports: ["8070:80"]
