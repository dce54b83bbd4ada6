"""Sends one datagram each second from one socket, and prints whether it was answered."""

import socket
import sys
import time

client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
client.settimeout(0.5)
for _ in range(120):
    client.sendto(b"x", (sys.argv[1], 5514))
    try:
        client.recv(99)
        print("answered", flush=True)
    except OSError:
        print("not answered", flush=True)
    time.sleep(0.5)
