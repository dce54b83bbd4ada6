"""Answers with TEXT. /headers lists the forwarding headers, /slow takes two seconds, /drop closes the connection without a
response, and an upgrade request gets a tunnel that echoes lines.
  web.py TEXT
"""
import base64
import hashlib
import http.server
import os
import sys
import time


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers.get("Upgrade") == "websocket":
            return self.echo()
        if self.path == "/drop":
            print(f"dropped a {self.command}", flush=True)
            self.close_connection = True
            return
        if self.path == "/slow":
            time.sleep(2)
        lines = [sys.argv[1]]
        if self.path == "/headers":
            headers = [f"{name.lower()}: {value}" for name, value in self.headers.items()]
            lines = sorted(each for each in headers if "forwarded" in each or each.startswith("x-real"))
        body = "".join(f"{line}\n" for line in lines).encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def echo(self):
        key = self.headers["Sec-WebSocket-Key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"  # RFC 6455, section 1.3
        self.send_response(101)
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(hashlib.sha1(key.encode()).digest()).decode())
        self.send_header("Connection", "Upgrade")
        self.send_header("Upgrade", "websocket")
        self.end_headers()
        self.close_connection = True
        for line in self.rfile:
            self.wfile.write(line)

    def log_message(self, *_):
        pass


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128


Server(("", int(os.environ["PORT"])), Handler).serve_forever()
