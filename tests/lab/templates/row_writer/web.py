"""POST /ID stores a row, POST /echo needs no database, and any GET queries the database.

Each GET logs in, so the health check notices a changed password at once. POST requests reuse their connections.
"""
import contextlib
import http.server
import os
import queue

import psycopg2

pool = queue.LifoQueue()


def connect():
    connection = psycopg2.connect("", connect_timeout=2)
    connection.autocommit = True
    return connection


def query():
    with contextlib.closing(connect()) as connection:
        connection.cursor().execute("select 1 from rows limit 1")


def store(row):
    try:
        connection = pool.get_nowait()
    except queue.Empty:
        connection = connect()
    connection.cursor().execute("insert into rows values (%s)", [row])
    pool.put(connection)


class Web(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer(query)

    def do_POST(self):
        self.answer(lambda: self.path == "/echo" or store(self.path[1:]))

    def answer(self, work):
        status, body = 200, os.environ["VERSION"]
        try:
            if body == "broken":
                raise RuntimeError("this version is broken")
            work()
        except Exception as error:
            status, body = 500, str(error)
        self.send_response(status)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


http.server.ThreadingHTTPServer(("", int(os.environ["PORT"])), Web).serve_forever()
