services:
  echo:
    image: localhost/psql:1
    restart: always
    init: true
    command:
      - /usr/bin/python3
      - -c
      - |
          import socket
          server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
          server.bind(("0.0.0.0", 5514))
          while True:
              server.sendto(*server.recvfrom(999))
    volumes: ["/usr:/usr:ro", "/usr/lib:/lib:ro", "/usr/lib64:/lib64:ro"]
    ports: ["5514:5514/udp"]
    deploy: { placement: { constraints: ["node.hostname == ${HOST}"] } }
