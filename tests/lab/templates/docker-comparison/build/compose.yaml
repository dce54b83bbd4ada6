services:
  all:
    build: {
      context: all,
      target: final,
      args: { GIVEN: two words },
      secrets: [{ source: token, target: npm }],
    }
    stop_grace_period: 1s
  exceptions:
    build: { context: exceptions, no_cache: true }
  own:
    build: { context: own, dockerfile: Own }
secrets:
  token: { file: token }
