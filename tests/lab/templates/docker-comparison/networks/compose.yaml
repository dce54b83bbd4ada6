services:
  proxy: { image: "base:1", networks: [front], ports: ["8080:80"] }
  app: { image: "base:1", networks: [front, back], links: ["db:linked"], expose: [80] }
  db: {
    image: "base:1",
    container_name: networks-db-named,
    networks: { back: { aliases: [storage] } },
  }
  sidecar: { image: "base:1", command: client, network_mode: "service:proxy" }
  offline: { image: "base:1", network_mode: none }
networks:
  front:
  back: { internal: true }
