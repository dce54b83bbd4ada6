"""POST /APP/ID stores a row, and GET /health queries the database. Each request logs in, so a changed password has an effect at once."""
import contextlib
import http.server
import os

import psycopg2


class Web(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer("select 1 from rows limit 1")

    def do_POST(self):
        self.answer("insert into rows values (%s)", self.path.split("/")[-1])

    def answer(self, query, *values):
        status, body = 200, os.environ["VERSION"]
        try:
            if body == "broken":
                raise RuntimeError("this version is broken")
            with contextlib.closing(psycopg2.connect(dbname="postgres", connect_timeout=2)) as database, database:
                database.cursor().execute(query, values)
        except Exception as error:
            status, body = 500, str(error)
        self.send_response(status)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


http.server.ThreadingHTTPServer(("", int(os.environ["PORT"])), Web).serve_forever()
