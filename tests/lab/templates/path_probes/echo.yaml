services:
  echo:
    image: localhost/web:one
    command: [/usr/bin/python3, /udp_server.py]
    init: true
    volumes:
      - /usr:/usr:ro
      - /usr/lib:/lib:ro
      - /usr/lib64:/lib64:ro
      - ./udp_server.py:/udp_server.py:ro
    ports: ["5514:5514/udp"]
    deploy: { placement: { constraints: ["node.hostname == h2"] } }
