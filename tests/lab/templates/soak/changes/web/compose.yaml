services:
  web:
    image: localhost/psql:1
    restart: always
    command:
      - sh
      - -c
      - |
          trap 'exit 0' TERM
          mkdir -p /www/cgi-bin
          echo extra > /www/index.html
          cat > /www/cgi-bin/lookup <<'END'
          #!/bin/sh
          answer=$$(nslookup -type=a "$$QUERY_STRING" 2>&1)
          echo "$$answer" | grep -q ^Name: || printf 'Status: 502 Lookup failed\r\n'
          printf 'Content-Type: text/plain\r\n\r\n%s\n' "$$answer"
          END
          chmod +x /www/cgi-bin/lookup
          httpd -f -h /www & wait
    ports: ["8081:80"]
    volumes: ["/etc/extra:/flags:ro"]
    healthcheck: { test: [CMD, test, "!", -e, /flags/broken], interval: 5s, retries: 1 }
    deploy: { replicas: 2, placement: { constraints: ["node.labels.not-${SPARED} == yes"] } }
