services:
  app:
    image: localhost/psql:1
    restart: always
    command: [sleep, "99999"]
    stop_grace_period: 1s
    healthcheck:
      test: [CMD-SHELL, "if [ -e /tmp/slow ]; then sleep 654; fi; true"]
      interval: 2s
      timeout: 3s
      # A restart would end the check's processes too.
      retries: 100
    deploy: { placement: { constraints: ["node.hostname == ${HOST}"] } }
