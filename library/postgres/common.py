"""What all programs of the template share: their configuration, errors, and requests to the members and the agent."""

import http.client
import json
import os
import signal
import socket
import ssl
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

Json = dict[str, Any]
TIMEOUT_SECONDS = 10
# The comment of the roles that logins.py manages. Roles that an administrator has created are never disabled.
MARK = "Listed in the input logins"


class Failure(Exception):
    """An error whose message is meant for the user."""


def run_main(main: Callable[[], object]) -> None:
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        main()
    except Failure as error:
        sys.exit(str(error))


def log(message: object) -> None:
    print(message, flush=True)


def config() -> Json:
    """Reads the rendered config.json.j2, which changes while a program runs."""
    return read_json(Path(os.environ["CONFIG_FILE"]))


def read_json(path: Path) -> Json:
    try:
        return dict(json.loads(path.read_text()))
    except FileNotFoundError:
        return {}


def write(path: Path, text: str) -> bool:
    """Replaces a private file atomically and durably. Returns false if it has this text already."""
    if path.exists() and path.read_text() == text:
        return False
    with open(f"{path}.new", "w", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)
    folder = os.open(path.parent, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)
    return True


def run(*command: str | Path, stdin: str = "", timeout: float | None = None, allowed_code: int = 0) -> str:
    name = Path(command[0]).name
    try:
        result = subprocess.run(command, input=stdin, text=True, capture_output=True, timeout=timeout, check=False)
    except subprocess.TimeoutExpired:
        raise Failure(f"{name} did not finish within {timeout} seconds") from None
    if result.returncode not in [0, allowed_code]:
        raise Failure(f"{name} failed: {' '.join((result.stderr or result.stdout).split())[:600]}")
    return result.stdout


def utc(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def wait_until(condition: Callable[[], Any], seconds: float, failure: str) -> Any:
    """Returns the first true result. A Failure counts as false."""
    deadline = time.monotonic() + seconds
    while True:
        cause = ""
        try:
            if result := condition():
                return result
        except Failure as error:
            cause = f": {error}"
        if time.monotonic() > deadline:
            raise Failure(failure + cause)
        time.sleep(1)


def exchange(connection: http.client.HTTPConnection, request: str, body: object, headers: Json) -> Any:
    method, path = request.split()
    connection.request(method, path, None if body is None else json.dumps(body), headers)
    response = connection.getresponse()
    text = response.read().decode()
    if response.status >= 400:
        raise Failure(text)
    return json.loads(text) if text and "json" in response.getheader("Content-Type", "") else text


def https(
    endpoint: str,
    request: str,
    body: object = None,
    *,
    node: str = "db",
    timeout: float | None = TIMEOUT_SECONDS,
    **headers: str,
) -> Any:
    """Sends a request such as "GET /path", with the client certificate for a node."""
    tls = config()["trusted"][node]
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(tls["authority"])
    context.load_cert_chain(tls["certificate"])
    connection = http.client.HTTPSConnection(endpoint, timeout=4, context=context)
    try:
        connection.connect()
        connection.sock.settimeout(timeout)
        # A backup may take hours, so only TCP can detect that its host is gone.
        connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option in [socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL]:
            connection.sock.setsockopt(socket.IPPROTO_TCP, option, 5)
        return exchange(connection, request, body, headers)
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"{endpoint} does not answer: {error}") from None
    finally:
        connection.close()


def agent(request: str, body: object = None) -> Any:
    connection = http.client.HTTPConnection("mesh")
    try:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(TIMEOUT_SECONDS)
        connection.sock.connect(os.environ["KHUTULUN_MESH"])
        return exchange(connection, request, body, {"Content-Type": "application/json"})
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"The agent does not answer: {error}") from None
    finally:
        connection.close()


def call(member: str, action: str, timeout: float | None = None, **arguments: object) -> Any:
    """Runs an action of member_api.py."""
    return https(config()["members"][member]["control"], f"POST /{action}", arguments, timeout=timeout)


def ask_all(action: str = "status") -> dict[str, Json]:
    """Returns the answers of the members that respond."""

    def ask(member: str) -> tuple[str, Any]:
        try:
            return member, call(member, action, TIMEOUT_SECONDS)
        except Failure:
            return member, None

    with ThreadPoolExecutor() as pool:
        return {member: answer for member, answer in pool.map(ask, config()["members"]) if answer is not None}


def primary_of(members: dict[str, Json]) -> str | None:
    newest = max((each["epoch"] for each in members.values()), default="")
    return next((name for name, each in members.items() if each.get("is_primary") and each["epoch"] == newest), None)


def find_primary() -> str:
    return str(wait_until(lambda: primary_of(ask_all()), 120, "There is no primary"))


def replicas_of(members: dict[str, Json]) -> list[str]:
    """Returns the streaming replicas, with the synchronous standby last."""
    replicas = members.get(primary_of(members) or "", {}).get("replicas", {})
    return sorted((name for name in replicas if name in members), key=lambda name: replicas[name]["is_sync"])
