"""Answers every request with the release and the secret."""
import os
import socketserver
import sys
from http.server import BaseHTTPRequestHandler
from pathlib import Path

release = os.environ["RELEASE"]
if release.endswith("-crash"):
    sys.exit("This release crashes")
page = f"api {release} {Path(os.environ['TOKEN_FILE']).read_text()}".encode()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(200)
        self.send_header("Content-Length", len(page))
        self.end_headers()
        self.wfile.write(page)


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", int(os.environ["PORT"])), Handler).serve_forever()
