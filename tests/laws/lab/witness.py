#!/usr/bin/python3 -IS
"""The program of every generated node. It records what it was given, answers requests, and requests its peers.

  witness ROLE VERSION [FLAG...] [KIND:LABEL=VALUE...]

Flags: slow (listens after a delay), job (records once, and exits), reloads (needs every endpoint of its list),
deaf (never listens), unhealthy (answers with an error).

  tcp, udp     a port to listen on           file  a file to record at the start
  write, read  a directory with a token      pem   a certificate file
  peer         a peer's endpoints            url   a variable with a peer's URL
  account      a variable with a password    login a variable with a URL, whose name and password the peer must accept
  text         an argument to record
  keep         a file of the built folder, which must be there at the start and must not change
  list         a file with peers' endpoints, which is read again at SIGHUP

The record is in an anonymous file, which root can read in /proc whatever the sandbox. Jobs, lost requests and events go to the journal.
"""

import json
import os
import signal
import socket
import sys
import threading
import time

SLOW_START_SECONDS = 1.5
REQUEST_INTERVAL_SECONDS = 0.2
REQUEST_TIMEOUT_SECONDS = 5

role, version, *words = sys.argv[1:]
listed = {}


def values(kind):
    return [word[len(kind) + 1 :].split("=", 1) for word in words if word.startswith(f"{kind}:")]


def read(path, missing=None):
    try:
        with open(path) as file:
            return file.read()
    except OSError as error:
        if missing is not None and isinstance(error, FileNotFoundError):
            return missing
        return f"! {error}"


def report(kind, value):
    os.write(1, f"LAW {kind} {json.dumps(value)}\n".encode())


def write_tokens(is_replaced):
    for _, path in values("write"):
        try:
            with open(f"{path}/token", "w" if is_replaced else "x") as file:
                os.fchmod(file.fileno(), 0o666)
                file.write(os.urandom(6).hex())
        except OSError:
            pass  # The record shows whether the directory is usable.


def token_in(path, is_written):
    if not os.access(path, os.W_OK if is_written else os.R_OK):
        return f"! no access to {path}"
    if not is_written and os.access(path, os.W_OK):
        return f"! {path} is writable"
    return read(f"{path}/token", missing="")


def reload():
    global listed
    rows = [line.split() for _, path in values("list") for line in read(path).splitlines()]
    listed = {row[0]: row[1:-1] for row in rows if row and row[0].startswith("n")}


def request(endpoint, login=""):
    """Connects to one address of the endpoint's name, and does not retry."""
    try:
        name, port = endpoint.rsplit(":", 1)
        addresses = socket.getaddrinfo(name.encode(), int(port), socket.AF_INET, socket.SOCK_STREAM)
        with socket.socket() as connection:
            connection.settimeout(REQUEST_TIMEOUT_SECONDS)
            connection.connect(addresses[os.urandom(1)[0] % len(addresses)][4])
            header = f"Login: {login}\r\n" if login else ""
            connection.sendall(f"GET / HTTP/1.0\r\n{header}\r\n".encode())
            return connection.recv(4096).decode().split("\r\n\r\n")[1]
    except (OSError, ValueError, IndexError) as error:
        return f"! {endpoint}: {error!r}"


def request_peers():
    peers = {label: [each for each in value.split(",") if each] for label, value in values("peer")}
    peers |= {label: [os.environ.get(name, "").split("@")[-1].strip("/")] for label, name in values("url")}
    answers = {label: [request(each) for each in endpoints] for label, endpoints in (peers | listed).items()}
    for label, name in values("login"):
        login, _, endpoint = os.environ.get(name, "").removeprefix("http://").strip("/").rpartition("@")
        answers[label] = [request(endpoint, login)]
    for label, found in answers.items():
        failures = [each for each in found if each.startswith("!")]
        if len(failures) == len(found) or (failures and "reloads" in words and label in listed):
            report("lost", {"from": role, "to": label, "why": [*failures, "! no endpoint"][0]})
    return answers


def body_for(text):
    if "unhealthy" in words:
        return f"! unproven {role}"
    logins = [line.removeprefix("Login: ") for line in text.splitlines() if line.startswith("Login: ")]
    accepted = [f"{account}:{os.environ[name]}" for account, name in values("account") if name in os.environ]
    return f"{role} {version}" if set(logins) <= set(accepted) else f"! rejected by {role}"


def answer(connection):
    with connection:
        try:
            connection.settimeout(REQUEST_TIMEOUT_SECONDS)
            if received := connection.recv(4096):
                body = body_for(received.decode(errors="replace"))
                head = f"HTTP/1.0 200 OK\r\nContent-Length: {len(body)}\r\nConnection: close"
                connection.sendall(f"{head}\r\n\r\n{body}".encode())
        except OSError:
            pass  # A health check may close its connection at once.


def serve(server):
    while True:
        threading.Thread(target=answer, args=[server.accept()[0]], daemon=True).start()


def listen():
    sockets = []
    for _, port in values("tcp"):
        sockets.append(socket.create_server(("0.0.0.0", int(port))))
        threading.Thread(target=serve, args=[sockets[-1]], daemon=True).start()
    for _, port in values("udp"):
        sockets.append(socket.socket(type=socket.SOCK_DGRAM))
        sockets[-1].bind(("0.0.0.0", int(port)))
    return sockets


def first_record():
    variables = {name: value for name, value in os.environ.items() if name.startswith("LAW_")}
    files = {name: read(path) for name, path in variables.items() if name.endswith("_FILE")}
    files |= {label: read(path) for label, path in values("file") + values("keep")}
    files |= {label: "PEM" if "-----BEGIN" in read(path) else read(path) for label, path in values("pem")}
    files |= dict(values("text"))
    plain = {name: value for name, value in variables.items() if name not in files}
    record = {"role": role, "version": version, "cwd": os.getcwd(), "uid": os.getuid(), "variables": plain, "files": files}
    return record | {"hasAccounts": bool(values("account"))}


def tokens():
    return {label: token_in(path, kind == "write") for kind in ("write", "read") for label, path in values(kind)}


def check_folder(record):
    for label, path in values("keep"):
        text = read(path)
        if text.startswith("!") or text != record["files"][label]:
            report("event", {"kind": "incomplete", "role": role, "why": f"{label}: {text}"})


def stop(*_):
    try:
        if "job" not in words:
            report("event", {"kind": "stop", "role": role})
    finally:
        os._exit(0)


def main():
    signal.signal(signal.SIGTERM, stop)
    signal.signal(signal.SIGHUP, lambda *_: reload())
    signal.signal(signal.SIGUSR1, lambda *_: write_tokens(True))
    record = first_record()
    check_folder(record)
    write_tokens(False)
    if "job" in words:
        return report("job", record | {"data": tokens(), "peers": {}})
    report("event", {"kind": "start", "role": role})
    reload()
    time.sleep(SLOW_START_SECONDS if "slow" in words else 0)
    _sockets = [] if "deaf" in words else listen()
    memory = os.memfd_create("law-record")
    while True:
        check_folder(record)
        text = json.dumps(record | {"data": tokens(), "peers": request_peers()})
        os.pwrite(memory, text.encode().ljust(8192), 0)
        time.sleep(REQUEST_INTERVAL_SECONDS)


main()
