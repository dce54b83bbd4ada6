# A server that is updated start-first. The other files change its networks.
services:
  web:
    image: localhost/web:one
    restart: always
    healthcheck: { test: "wget -qO- 127.0.0.1", interval: 1s, start_period: 30s }
    deploy:
      replicas: ${REPLICAS:-1}
      update_config: { order: "${ORDER:-start-first}", failure_action: rollback }
