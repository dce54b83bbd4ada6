# A client of library/postgres that writes rows, and logs each acknowledged row. A row is the time in microseconds.
services:
  web:
    image: postgres:17
    pull_policy: never
    restart: always
    stop_grace_period: 1s
    entrypoint: [bash, -c]
    command:
      - |
          while sleep 1; do
            id=$${EPOCHREALTIME/./}
            psql -q "$$DATABASE_URL" -c "INSERT INTO rows VALUES ($$id)" && echo "row $$id $$EPOCHREALTIME"
          done
    deploy: { placement: { constraints: [node.hostname==h1] } }
    x-khutulun:
      connect: { DATABASE_URL: "${ACCOUNT}" }
