"""The service's pgBackRest repository.

A restored or recovered database continues in a new stanza. Its timelines therefore never collide with those of the data
that it replaced, and a second restore can return to that data.
"""

import json
import os
import secrets
import shutil
import sys
import threading
import time
from pathlib import Path
from urllib.parse import urlsplit

from common import Failure, Json, config, read_json, run, write
from local import DATA, ROOT

# The service's name, with its namespace unless that is the default.
FOLDER = ROOT.name.removeprefix("khutulun.").rpartition(".")[0]
# A file in the data directory, so that replicas copy it. It lists the stanzas, oldest first.
HISTORY = "khutulun-history.json"
DAY_SECONDS = 86400
COMMAND_SECONDS_MAX = 90
# These inputs are also in the unit, so a change takes effect only when the member restarts in its turn.
OF_UNIT = {name: config()["inputs"][name] for name in ["archive", "archive_group", "archive_secrets"]}
configured: Json = {}
backing_up = threading.Lock()


def current_inputs() -> Json:
    return {**config()["inputs"], **OF_UNIT}


def is_enabled() -> bool:
    return bool(current_inputs()["archive"])


def stanzas() -> list[str]:
    with open(DATA / "global/pg_control", "rb") as control:
        system_identifier = int.from_bytes(control.read(8), sys.byteorder)
    return list(read_json(DATA / HISTORY).get("stanzas", [str(system_identifier)]))


def new_stanza() -> str:
    return time.strftime("%Y%m%d-%H%M%S-", time.gmtime()) + secrets.token_hex(2)


def path_of(folder: str) -> str:
    location = current_inputs()["archive"]
    if location.startswith("s3:"):
        location = "/" + urlsplit(location[3:]).path[1:].partition("/")[2]
    return str(Path(location, folder))


def write_config() -> None:
    inputs = current_inputs()
    repository = {
        "path": path_of(FOLDER),
        "bundle": "y",
        "retention_full_type": "time",
        "retention_full": inputs["archive_days"],
    }
    if inputs["archive"].startswith("s3:"):
        url = urlsplit(inputs["archive"][3:])
        repository |= {
            "type": "s3",
            "s3_endpoint": url.hostname,
            "storage_port": url.port or 443,
            "s3_bucket": url.path.split("/")[1],
        }
        repository |= {"s3_uri_style": "path", "s3_region": "us-east-1"}
    if "cipher_pass" in inputs["archive_secrets"]:
        repository["cipher_type"] = "aes-256-cbc"
    repository |= inputs["archive_options"]
    repository |= {name: Path(os.environ[name]).read_text().strip() for name in inputs["archive_secrets"]}
    disk = shutil.disk_usage(ROOT)
    lines = [
        "[global]",
        *(f"repo1-{name.replace('_', '-')}={value}" for name, value in repository.items()),
        # pgBackRest drops the waiting WAL at this size, instead of filling the disk.
        f"archive-push-queue-max={max(1, min(disk.total // 10, disk.free // 2) // 2**26) * 2**26}",
        *["compress-type=zst", "start-fast=y", "io-timeout=20", "archive-timeout=300"],
        *["log-level-file=off", "log-level-console=off", "log-level-stderr=warn", "spool-path=/tmp/spool"],
        *[f"[{stanzas()[-1] if (DATA / 'global/pg_control').exists() else 'none'}]", f"pg1-path={DATA}"],
        *[f"pg1-port={config()['ports']['sql']}", "pg1-socket-path=/tmp", "pg1-user=postgres", ""],
    ]
    write(Path(os.environ["PGBACKREST_CONFIG"]), "\n".join(lines))
    configured.update(OF_UNIT, archive_options=inputs["archive_options"])


def pgbackrest(*words: str, timeout: float | None = COMMAND_SECONDS_MAX) -> str:
    return run("pgbackrest", *words, timeout=timeout)


def describe_stanzas(folder: str) -> dict[str, Json]:
    found = json.loads(pgbackrest("info", "--output=json", f"--repo1-path={path_of(folder)}"))
    for stanza in found:
        if stanza["status"]["code"] == 99:  # An error other than a missing stanza or backup.
            raise Failure(f"Cannot read the archive: {' '.join(stanza['repo'][0]['status']['message'].split())[:400]}")
    return {stanza["name"]: stanza for stanza in found}


def backups(folder: str = FOLDER) -> dict[str, list[Json]]:
    """Returns the backups of each stanza, oldest first."""
    return {name: stanza["backup"] for name, stanza in describe_stanzas(folder).items()}


def newest_segment(folder: str, stanza: str) -> str:
    """Returns the last complete WAL segment of the stanza's highest timeline."""
    return max((each["max"] or "" for each in describe_stanzas(folder)[stanza]["archive"]), default="")


def own_backups() -> list[Json]:
    return backups().get(stanzas()[-1], [])


def check_directory() -> None:
    location, group = (current_inputs()[name] for name in ["archive", "archive_group"])
    if location.startswith("/") and not os.access(location, os.W_OK):
        raise Failure(
            f"{config()['instance']} cannot write to the archive {location}. Mount the shared file system on its host, "
            f"and create the directory: install -d -m 3770 -g {group} {location}"
        )


def back_up(*, only_first: bool = False) -> str:
    """Makes a full backup once a week, and otherwise a differential one. Runs on the primary. Returns its name."""
    with backing_up:
        check_directory()
        stanza, earlier = f"--stanza={stanzas()[-1]}", own_backups()
        if earlier and only_first:
            return str(earlier[-1]["label"])
        if not earlier:
            pgbackrest("stanza-create", stanza)
        has_base = any(each["type"] == "full" and age_in_days(each) < 6.5 for each in earlier)
        pgbackrest("backup", stanza, f"--type={'diff' if has_base else 'full'}", timeout=None)
        found = backups()
        own = found[stanzas()[-1]]
        if age_in_days(own[0]) > current_inputs()["archive_days"]:
            for old in found.keys() & stanzas()[:-1]:
                pgbackrest("stop", f"--stanza={old}")
                pgbackrest("stanza-delete", f"--stanza={old}", f"--pg1-path={DATA}", "--force", timeout=None)
        return str(own[-1]["label"])


def age_in_days(backup: Json) -> float:
    return float(time.time() - backup["timestamp"]["stop"]) / DAY_SECONDS
