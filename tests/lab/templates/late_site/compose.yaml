# A single container with a site, which starts to answer after ten seconds.
services:
  web:
    image: localhost/web:one
    restart: always
    command: [sh, -c, "sleep 10; httpd -f -h /www & trap exit TERM; wait"]
    x-sites: [{ site: blog.example.org, port: 80 }]
    healthcheck: { test: "wget -qO- 127.0.0.1", interval: 1s, start_period: 60s }
