"""The name server of the administrator's network."""

import socket

known_name = b"\x07outside\x07example\x03org\x00"
header_bytes = 12


def serve(address: str) -> None:
    """Answers queries for one name with the server's own address, and all other queries with NXDOMAIN."""
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind((address, 53))
    # A pointer to the question's name, type A, class IN, no time to live, and four bytes of data.
    record = bytes.fromhex("c00c 0001 0001 00000000 0004") + socket.inet_aton(address)
    while True:
        query, sender = server.recvfrom(999)
        question = query[header_bytes : query.index(0, header_bytes) + 5]
        is_known = question.lower().startswith(known_name)
        header = bytes.fromhex("8180 0001 0001 0000 0000" if is_known else "8183 0001 0000 0000 0000")
        server.sendto(query[:2] + header + question + (record if is_known else b""), sender)
