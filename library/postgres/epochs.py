"""Epochs separate the data of a restore or a recovery from the data that it replaces.

One member, the seed, prepares the data and starts an epoch by writing epoch.json. Each member adopts the highest epoch
that it hears of, sets its own data aside, and copies the seed's. Each epoch has its own keys in etcd, so Patroni never
mixes two epochs. An epoch has these fields:

  id       sorts in the order of the epochs
  request  the run that started it, which is repeated if its agent restarts
  etcd     the generation of the etcd cluster, which a recovery increases (see start_etcd.py)
"""

import json
import os
import secrets
import signal
import threading
import time
from contextlib import suppress
from datetime import datetime
from pathlib import Path

from common import Failure, Json, agent, ask_all, config, log, read_json, write
from local import DATA, ROOT

RESTORED = ROOT / "restored"
OVERRIDE = ROOT / "start-unconfirmed"
FIRST = {"id": "", "request": "", "etcd": 0}
VIEW_SECONDS_MAX = 60
# Set once this member knows that it has missed no epoch while it was down.
confirmed = threading.Event()
writing = threading.Lock()


def current() -> Json:
    return read_json(ROOT / "epoch.json") or FIRST


def of_data() -> str:
    return str(read_json(ROOT / "data-epoch.json").get("id", ""))


def key_prefix() -> str:
    return f"/service{of_data()}/"


def adopt(epoch: Json) -> None:
    with writing:
        if epoch["id"] > current()["id"]:
            write(ROOT / "epoch.json", json.dumps(epoch))


def begin(request: str, files: dict[str, Json], *, is_recovery: bool) -> str:
    """Makes this member the seed of a new epoch. `files` are written to the data directory."""
    old = current()
    generation = old["etcd"] + is_recovery
    name = f"{generation:03}-{int(old['id'][4:8] or 0) + 1:04}-{secrets.token_hex(2)}"
    write(ROOT / "seed.json", json.dumps({"id": name, "is_recovery": is_recovery, "files": files}))
    adopt({"id": name, "request": request, "etcd": generation})
    return name


def exchange() -> None:
    """Learns the newest epoch from the members and from Khutulun's shared state, and publishes it there."""
    members = ask_all("epoch")
    for each in members.values():
        adopt(each["epoch"])
    is_confirmed = len(members) == 3 or any(each["is_confirmed"] for each in members.values()) or OVERRIDE.exists()
    with suppress(Failure):
        if len(members) < 3:
            view = agent("GET /v1/self")
            for each in view["all"]["db"]:
                adopt(each["attributes"].get("data_epoch", FIRST))
            is_confirmed |= time.time() - datetime.fromisoformat(view["asOf"]).timestamp() < VIEW_SECONDS_MAX
        if current()["id"]:
            agent("PUT /v1/self/attributes", {"data_epoch": current()})
    if is_confirmed:
        confirmed.set()
        OVERRIDE.unlink(missing_ok=True)


def switch_data() -> None:
    """Gives the data directory to the current epoch. PostgreSQL must be stopped. Safe to repeat after a crash."""
    name, seed = current()["id"], read_json(ROOT / "seed.json")
    is_seed = seed.get("id") == name
    is_restore = is_seed and not seed["is_recovery"] and RESTORED.exists()
    if DATA.exists() and (is_restore or not is_seed):
        log(f"The earlier data of {config()['instance']} is now in {DATA.rename(ROOT / f'replaced-{name}')}")
    if is_restore:
        RESTORED.rename(DATA)
    for file, content in seed["files"].items() if is_seed else []:
        write(DATA / file, json.dumps(content))
    write(ROOT / "data-epoch.json", json.dumps({"id": name}))


def replaced() -> list[Path]:
    return sorted(ROOT.glob("replaced-*"))


def renew_etcd() -> bool:
    """Ends the local etcd if it belongs to an earlier cluster, so that systemd starts it again. Returns whether it does."""
    running = read_json(ROOT / "etcd-process.json")
    if running.get("generation", 0) >= current()["etcd"]:
        return False
    with suppress(OSError, KeyError):
        if f"--data-dir={ROOT}/etcd\0" in Path(f"/proc/{running['pid']}/cmdline").read_text():
            os.kill(running["pid"], signal.SIGKILL)
    return True
