"""A web application that stores notes in MariaDB, queues them in Redis, and keeps uploads in a directory."""

import os
from pathlib import Path

import pymysql
import redis
from flask import Flask, jsonify, request

VERSION = "1"
app = Flask(__name__)


def query(statement: str, *values: object) -> tuple:
    """Returns the statement's first row, or else the id of its new row."""
    with pymysql.connect(
        host=os.environ["DB_HOST"],
        port=int(os.environ["DB_PORT"]),
        user="notes",
        database="notes",
        password=Path(os.environ["DB_PASSWORD_FILE"]).read_text(),
        autocommit=True,
        # A TLS handshake for each request would overload a replica, which then fails its health check.
        ssl_disabled=True,
    ) as connection:
        cursor = connection.cursor()
        cursor.execute(statement, values)
        return cursor.fetchone() or (cursor.lastrowid,)


def queue() -> redis.Redis:
    return redis.Redis(os.environ["CACHE_HOST"], int(os.environ["CACHE_PORT"]))


@app.get("/health")
def health():
    return "ok\n"


@app.get("/")
def index():
    notes, done = query("select count(*), coalesce(sum(done), 0) from notes")
    return jsonify(version=VERSION, notes=notes, done=int(done))


@app.post("/")
def add():
    (note,) = query("insert into notes(body) values(%s)", request.get_data(as_text=True))
    queue().rpush("todo", note)
    return f"{note}\n"


@app.put("/up/<name>")
def upload(name: str):
    Path(os.environ["UPLOADS_DIR"], name).write_bytes(request.get_data())
    return "stored\n"


@app.get("/up/<name>")
def download(name: str):
    return Path(os.environ["UPLOADS_DIR"], name).read_bytes()
