services:
  web:
    image: localhost/web:one
    ports: ["8080:80"]
    deploy: { placement: { constraints: ["node.hostname == h2"] } }
  db:
    image: localhost/web:one
    deploy: { placement: { constraints: ["node.hostname == h1"] } }
