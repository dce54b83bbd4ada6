"""dependency_server.py FOLDER PORT: a read-only pip index at /simple/ and npm registry at /npm/."""

import base64
import hashlib
import json
import re
import sys
import tarfile
from collections import defaultdict
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import unquote

FOLDER = Path(sys.argv[1])

wheels: dict[str, list[str]] = defaultdict(list)
for path in (FOLDER / "wheels").iterdir():
    wheels[re.sub(r"[_.]+", "-", path.name.split("-")[0]).lower()].append(path.name)

manifests: dict[str, list[dict[str, Any]]] = defaultdict(list)
for path in (FOLDER / "tarballs").iterdir():
    with tarfile.open(path) as archive:
        member = next(each for each in archive if re.fullmatch(r"[^/]+/package\.json", each.name))
        manifest = json.load(archive.extractfile(member))
    digest = base64.b64encode(hashlib.sha512(path.read_bytes()).digest()).decode()
    manifests[manifest["name"]].append({**manifest, "dist": {"integrity": f"sha512-{digest}", "tarball": path.name}})


class Handler(SimpleHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def __init__(self, *args: Any) -> None:
        super().__init__(*args, directory=FOLDER)

    def do_GET(self) -> None:
        kind, _, name = unquote(self.path).strip("/").partition("/")
        if kind == "simple" and name in wheels:
            self.reply("text/html", "".join(f'<a href="/wheels/{file}">{file}</a>\n' for file in wheels[name]))
        elif kind == "npm" and name in manifests:
            versions = {each["version"]: self.with_address(each) for each in manifests[name]}
            self.reply("application/json", json.dumps({"name": name, "versions": versions}))
        else:
            super().do_GET()

    def with_address(self, manifest: dict[str, Any]) -> dict[str, Any]:
        tarball = f"http://{self.headers['Host']}/tarballs/{manifest['dist']['tarball']}"
        return {**manifest, "dist": {**manifest["dist"], "tarball": tarball}}

    def reply(self, content_type: str, text: str) -> None:
        body = text.encode()
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingHTTPServer):
    request_queue_size = 128  # npm opens many connections at once.


Server(("", int(sys.argv[2])), Handler).serve_forever()
