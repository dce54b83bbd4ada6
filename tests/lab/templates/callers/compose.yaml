# A server that needs two seconds to listen, and a client that calls the server by name without retries.
services:
  api:
    image: localhost/web:one
    restart: always
    environment: { VERSION: "${VERSION:-one}" }
    command:
      - sh
      - -c
      - |
          trap 'exit 0' TERM; sleep 2; [ $$VERSION != bad ] || exit 1
          mkdir /www/cgi-bin; printf '#!/bin/sh\nsleep 0.5; echo; echo $$VERSION\n' > /www/cgi-bin/slow; chmod +x /www/cgi-bin/slow
          httpd -f -p 8080 -h /www & wait
    healthcheck: { test: "wget -qO- 127.0.0.1:8080", interval: 1s, start_period: 30s }
    networks: { default: { aliases: [backend] } }
    deploy:
      replicas: ${REPLICAS:-1}
      update_config: { order: "${ORDER:-start-first}", failure_action: rollback }
  caller:
    image: localhost/web:one
    restart: always
    # Every address of the alias must answer, and a slow request to the node's name must not be cut off.
    command:
      - sh
      - -c
      - |
          trap 'exit 0' TERM
          get() { answer=$$(timeout 9 wget -qO- http://$$1:8080$$2 2>&1) && [ -n "$$answer" ] && echo answered || echo "lost $$1: $$answer"; }
          until wget -qO /dev/null http://api:8080/; do sleep 0.2; done 2> /dev/null
          while :; do get api /cgi-bin/slow; done &
          while sleep 0.2; do
            for address in $$(nslookup -type=a backend. | sed -n 's/^Address: \([0-9.]*\)$$/\1/p' | grep . || echo backend); do get $$address /; done
          done &
          wait
