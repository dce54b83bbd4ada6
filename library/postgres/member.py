"""Checks or prepares the local Patroni member.

Usage: member.py check | checkpoint
"""

import http.client
import json
import os
import ssl
import sys
import time
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import yaml

LAG_BYTES_MAX = 16 * 1024 * 1024
TIMEOUT_SECONDS = 4
# A failover interrupts replication on all members. A ready member stays ready for this long, because a rolling update
# would restart all unready members at once.
GRACE_SECONDS = 60

if not Path(os.environ["PATRONICTL_CONFIG_FILE"]).exists():
    sys.exit("Patroni has not started yet. The log of the instance says why")
config = yaml.safe_load(Path(os.environ["PATRONICTL_CONFIG_FILE"]).read_text())
# The file is in the unit's private /tmp, and is removed at each start.
last_success = Path("/tmp/replicated")


def get(address: str, path: str) -> Any:
    context = ssl.create_default_context(cafile=config["ctl"]["cacert"])
    context.load_cert_chain(config["ctl"]["certfile"])
    connection = http.client.HTTPSConnection(address, timeout=TIMEOUT_SECONDS, context=context)
    connection.request("GET", path)
    return json.load(connection.getresponse())


def replication_fault(address: str, status: Any) -> str | None:
    """Returns the reason why the cluster could not lose another member now, or None."""
    members = get(address, "/cluster")["members"]
    leader = next((each for each in members if each["role"] == "leader"), None)
    if leader is None:
        return "there is no primary"
    if not any(each["role"] == "sync_standby" for each in members):
        return "there is no synchronous standby"
    if leader["name"] == config["name"]:
        return None
    primary = get(urlsplit(leader["api_url"]).netloc, "/patroni")
    streaming = [each["application_name"] for each in primary.get("replication", []) if each["state"] == "streaming"]
    if config["name"] not in streaming:
        return f"the replica does not stream from {leader['name']}"
    lag = primary["xlog"]["location"] - (status["xlog"].get("replayed_location") or 0)
    return f"the replica is {lag} bytes behind" if lag > LAG_BYTES_MAX else None


def check() -> None:
    address = config["restapi"]["connect_address"]
    try:
        status = get(address, "/patroni")
        is_running = status["state"] == "running"
        fault = replication_fault(address, status) if is_running else f"PostgreSQL's state is: {status['state']}"
    except (OSError, KeyError, ValueError, http.client.HTTPException) as error:
        fault = f"Patroni does not answer: {error}"
    if fault is None:
        last_success.write_text(str(time.monotonic()))
    elif not last_success.exists() or time.monotonic() - float(last_success.read_text() or 0) > GRACE_SECONDS:
        sys.exit(fault)


def checkpoint() -> None:
    import psycopg2

    os.environ.pop("PGSERVICE", None)
    login = dict(config["postgresql"]["authentication"]["superuser"])
    server = urlsplit("//" + config["postgresql"]["connect_address"])
    connection = psycopg2.connect(
        host=server.hostname, port=server.port, user=login.pop("username"), connect_timeout=TIMEOUT_SECONDS, **login
    )
    connection.autocommit = True
    connection.cursor().execute("CHECKPOINT")


{"check": check, "checkpoint": checkpoint}[sys.argv[1]]()
