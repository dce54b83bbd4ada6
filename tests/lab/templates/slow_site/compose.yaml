# A container with a site, built from a folder, on a network with a second container.
services:
  web:
    build: .
    restart: unless-stopped
    x-sites: [{ site: blog.example.org, port: 80 }]
    healthcheck: { test: "wget -qO- 127.0.0.1 && wget -qO- cache", interval: 1s, start_period: 20s }
    depends_on: [cache]
  cache:
    image: localhost/web:one
    restart: unless-stopped
