services:
  web: { networks: [other] }
networks:
  other: {}
