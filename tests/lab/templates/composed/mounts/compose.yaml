services:
  prepare:
    image: localhost/web:one
    command: [sh, -c, "mkdir -p /shared/part; echo prepared > /shared/part/file; exit ${EXIT:-0}"]
    volumes: ["shared:/shared"]
  worker:
    image: localhost/web:one
    command: [sh, -c, "trap 'exit 143' TERM; sleep 9999 & wait"]
  app:
    image: localhost/web:one
    restart: always
    depends_on: [prepare]
    user: "999"
    environment:
      APP_PASSWORD: ${APP_PASSWORD}
      DB_PASSWORD: ${DB_PASSWORD}
      ANSWER: "42"
    healthcheck:
      test: test '${DB_PASSWORD}' = sesame-$$ANSWER
      interval: 1s
    secrets: [token]
    configs: [{ source: greeting, target: /etc/greeting }]
    volumes:
      - ./conf:/www:ro
      - ./settings:/settings:U
      - { type: volume, source: shared, target: /part, volume: { subpath: part } }
volumes:
  shared:
secrets:
  token: { file: token.txt }
configs:
  greeting: { content: "${GREETING:-hello} 100%\n" }
