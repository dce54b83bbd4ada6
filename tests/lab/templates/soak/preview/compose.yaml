services:
  web:
    build: .
    restart: always
    command:
      - sh
      - -c
      - |
          trap 'exit 0' TERM
          awk '$$1 == 0 { print "preview ${RELEASE}-" ($$2 ? "unprivileged" : "root") }' /proc/self/uid_map > /www/index.html
          httpd -f -h /www & wait
    volumes: ["pages:/www"]
    expose: [80]
    x-sites: [preview.example.org]
    healthcheck: { test: [CMD, wget, -qO/dev/null, "http://127.0.0.1/"], interval: 30s }

volumes:
  pages:
