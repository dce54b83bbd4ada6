"""The actions that the template's other programs request from a member, as POST /ACTION with mutual TLS."""

import json
import re
import socket
import socketserver
import ssl
import threading
from http.server import BaseHTTPRequestHandler
from typing import Any

from common import TIMEOUT_SECONDS, Failure, config
from member_actions import Actions
from patroni_process import Patroni

# The proxies have certificates too, but run on every host.
CLIENTS = re.compile(r"(db|monitor|settings|backup|trial|origin)-\d+")


def serve(patroni: Patroni) -> None:
    actions, address = Actions(patroni), config()["address"]

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            arguments = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            try:
                status, text = 200, json.dumps(getattr(actions, f"do_{self.path[1:]}")(**arguments))
            except Exception as error:  # noqa: BLE001 The client reports the error.
                status, text = 409, str(error) if isinstance(error, Failure) else repr(error)
            self.send_response_only(status)
            self.send_header("Content-Type", "application/json" if status == 200 else "text/plain")
            self.send_header("Content-Length", str(len(text.encode())))
            self.end_headers()
            self.wfile.write(text.encode())

    class Server(socketserver.ThreadingTCPServer):
        address_family = socket.AF_INET6 if ":" in address else socket.AF_INET
        allow_reuse_address = daemon_threads = True

        def finish_request(self, request: Any, client_address: Any) -> None:
            request.settimeout(TIMEOUT_SECONDS)
            try:
                with tls_context().wrap_socket(request, server_side=True) as secure:
                    certificate: Any = secure.getpeercert()
                    if CLIENTS.fullmatch(dict(each[0] for each in certificate["subject"])["commonName"]):
                        Handler(secure, client_address, self)
            except OSError:
                pass  # The client was refused, or has gone.

    server = Server((address, config()["ports"]["control"]), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def tls_context() -> ssl.SSLContext:
    """Reads the files for each connection, so that renewals and revocations apply at once."""
    files = config()["server"]
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(files["certificate"])
    context.load_verify_locations(files["authority"])
    context.load_verify_locations(files["revoked"])
    context.verify_mode = ssl.CERT_REQUIRED
    context.verify_flags |= ssl.VERIFY_CRL_CHECK_LEAF
    return context
