services:
  web:
    image: localhost/web:one
    restart: always
    x-sites: [{ site: shop.example.org, port: 8000 }] # The program listens on port 80.
