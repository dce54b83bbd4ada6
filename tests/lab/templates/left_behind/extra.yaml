services:
  web: { networks: [default, back] }
networks:
  back: { internal: true }
