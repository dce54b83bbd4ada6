x-base: &base { image: "base:1", entrypoint: [sh, -c], volumes: ["log:/log"] }
# The first run exits on request, with the code $1.
x-exiting: &exiting >-
  trap exit TERM; echo start >> /log/$$0; [ $$0 != always ] || ls /tmp >> /log/own; touch /tmp/kept;
  if [ $$(wc -l < /log/$$0) = 1 ]; then until [ -e /log/exit ]; do sleep 1; done; exit $$1; fi; sleep 9999 & wait
services:
  db:
    <<: *base
    command: [
      "trap 'echo db >> /log/stop; sleep 6; echo late >> /log/stop' TERM; sleep 3; echo db >> /log/order; touch /tmp/up; sleep 9999 & wait",
    ]
    healthcheck: { test: "test -e /tmp/up", interval: 2s, retries: 30 }
    stop_grace_period: 1s
  migrate:
    <<: *base
    command: ["sleep 1; echo migrate >> /log/order"]
    depends_on: { db: { condition: service_healthy } }
  web:
    <<: *base
    command: [
      "trap 'sleep 1; echo web >> /log/stop; exit' USR1; echo web >> /log/order; sleep 9999 & wait",
    ]
    stop_signal: SIGUSR1
    depends_on: { migrate: { condition: service_completed_successfully } }
  always: { <<: *base, restart: always, command: [*exiting, always, "0"] }
  failing: { <<: *base, restart: on-failure, command: [*exiting, on-failure, "1"] }
  never: { <<: *base, command: [*exiting, never, "0"] }
volumes: { log: {} }
