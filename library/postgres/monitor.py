"""Reports the state of the whole database: lines for `khutulun why`, faults for the health check, and metrics."""

import socket
import socketserver
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler
from pathlib import Path

from common import Failure, Json, agent, ask_all, config, primary_of, run_main, utc, write

INTERVAL_SECONDS = 10
# A fault must last this long, so that a failover raises no alert.
GRACE_SECONDS = 40
Members = dict[str, Json]


def faults(members: Members) -> Iterator[str]:
    primary = members.get(primary_of(members) or "", {})
    # A primary from an earlier template does not answer. If no member answers, their own health checks tell why.
    if members and not primary and not any(each.get("is_streaming") for each in members.values()):
        yield "There is no primary"
    if any(each["is_paused"] for each in ([primary] if primary else members.values())):
        yield "Failover is paused. To enable it, run patronictl resume in a db instance"
    if primary and not any(each["is_sync"] for each in primary["replicas"].values()):
        yield f"There is no synchronous standby, so commits {'are on one host only' if primary['is_alone'] else 'wait'}"
    yield from (f"The disk of {name} is full" for name, each in members.items() if each["is_full"])
    if "fault" in primary.get("archive", {}):
        yield f"New commits are not backed up. {primary['archive']['fault']}"


def facts(members: Members) -> Iterator[str]:
    name = primary_of(members)
    primary, places = members.get(name or "", {}), config()["members"]
    for each, place in sorted(places.items(), key=lambda item: item[0] != name):
        if each == name:
            state = f"is the primary, with PostgreSQL {primary['version']}"
        elif replica := primary.get("replicas", {}).get(each):
            state = f"is {'the synchronous standby' if replica['is_sync'] else 'a replica'}, with a lag of {replica['lag']} bytes"
        elif members.get(each, {}).get("is_streaming"):
            state = "is a replica"
        else:
            state = "does not replicate" if each in members else "does not answer"
        yield f'{each} on host "{place["host"]}" {state}'
    if not config()["inputs"]["archive"]:
        yield "There is no archive, so a restore returns to the last dump"
    elif "until" in primary.get("archive", {}):
        yield f"Newest restorable time: {utc(primary['archive']['until'])}. Newest backup: {utc(primary['archive']['backup'])}"
    if replaced := [each for each in members if members[each]["has_replaced"]]:
        yield f"Data from before a restore or a recovery uses space on {', '.join(replaced)}. To delete it, pass the workflow discard to khutulun service run"


def metrics(members: Members) -> Iterator[str]:
    for name in config()["members"]:
        member = members.get(name, {})
        archive = member.get("archive", {})
        values = {
            "up": "is_primary" in member,
            "primary": name == primary_of(members),
            "failover_paused": member.get("is_paused"),
            "connections": member.get("connections"),
            "max_connections": member.get("max_connections"),
            "etcd_size_bytes": member.get("etcd_bytes"),
            "archive_failing": "fault" in archive if archive else None,
            "restorable_timestamp_seconds": archive.get("until"),
            "backup_timestamp_seconds": archive.get("backup"),
        }
        yield from (
            f'postgres_{key}{{member="{name}"}} {int(value)}' for key, value in values.items() if value is not None
        )
        yield from (
            f'postgres_replica_lag_bytes{{member="{key}"}} {each["lag"]}'
            for key, each in member.get("replicas", {}).items()
        )
        yield from (
            f'postgres_slot_retained_bytes{{member="{name}",slot="{key}"}} {size}'
            for key, size in member.get("slots", {}).items()
        )


class Handler(BaseHTTPRequestHandler):
    page = b""
    timeout = INTERVAL_SECONDS

    def do_GET(self) -> None:
        self.send_response_only(200)
        self.send_header("Content-Type", "text/plain; version=0.0.4")
        self.end_headers()
        self.wfile.write(self.page)


class Server(socketserver.ThreadingTCPServer):
    address_family = socket.AF_INET6 if ":" in config()["address"] else socket.AF_INET
    allow_reuse_address = daemon_threads = True


def main() -> None:
    threading.Thread(target=Server(("", config()["ports"]["metrics"]), Handler).serve_forever, daemon=True).start()
    healthy_at = time.monotonic()
    while True:
        at, members = utc(time.time()), ask_all()
        found = list(faults(members))
        if not found:
            healthy_at = time.monotonic()
        Handler.page = "".join(f"{line}\n" for line in sorted(metrics(members))).encode()
        with suppress(Failure):
            agent(
                "PUT /v1/self/attributes",
                {"status_lines": [f"The database at {at}:", *(f"  {each}" for each in [*found, *facts(members)])]},
            )
        write(Path("/tmp/faults"), ". ".join(found) if time.monotonic() - healthy_at > GRACE_SECONDS else "")
        time.sleep(INTERVAL_SECONDS)


run_main(main)
