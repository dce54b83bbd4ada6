"""A web server that says which copy has answered."""
import http.server, socket, sys

port = int(sys.argv[1])


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"Hello from {socket.gethostname()}, port {port}\n".encode())


http.server.ThreadingHTTPServer(("", port), Page).serve_forever()
