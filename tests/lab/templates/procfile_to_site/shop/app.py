"""Serves the text that src/index.html had at the start."""

import os
from pathlib import Path

from flask import Flask

app = Flask(__name__)
text = Path("src/index.html").read_text().strip()


@app.get("/")
def index() -> str:
    return f"{text}\n"


@app.get("/process")
def process() -> str:
    return f"{text} {os.getpid()}\n"
