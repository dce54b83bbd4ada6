# The image has no shell. With -e, redis-cli fails if the password is wrong.
services:
  cache:
    image: localhost/redis:one
    command: redis-server --requirepass ${REDIS_PASSWORD}
    restart: always
    healthcheck:
      test: [CMD, redis-cli, -e, -a, "${REDIS_PASSWORD}", ping]
      interval: 1s
  client:
    image: localhost/web:one
    environment:
      app.cache-password: ${REDIS_PASSWORD}
    restart: always
    depends_on:
      cache: { condition: service_healthy }
