services:
  box:
    build: { context: ., secrets: [key] }
    command: [sh, -c, "cat /built; sh /probe; exec web"]
    environment: { OWN_DATA: /volume, OWN_SECRET: /run/secrets/key, SECRET_KEY_BASE: "${KEY}" }
    secrets: [key]
    volumes: ["volume:/volume", "./uploads:/uploads"]
secrets:
  key: { environment: KEY }
volumes:
  volume:
