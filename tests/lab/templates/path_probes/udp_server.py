"""Returns each datagram to its sender."""

import socket

server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("0.0.0.0", 5514))
while True:
    server.sendto(*server.recvfrom(999))
