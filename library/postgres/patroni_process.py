"""Runs Patroni, with patroni.yaml.j2 and the settings that depend on the member's state."""

import json
import os
import pwd
import secrets
import shutil
import signal
import subprocess
import threading
from copy import deepcopy
from functools import lru_cache
from pathlib import Path

import archive
import catch_up
import epochs
import yaml
from common import Failure, Json, config, read_json, write
from local import (
    DATA,
    PATRONI_FILE,
    ROOT,
    SHARED_CONFIG,
    encode,
    etcd,
    etcd_value,
    has_data,
    is_full,
    patroni,
    programs,
)

parse_yaml = lru_cache(1)(yaml.safe_load)


class Patroni:
    def __init__(self) -> None:
        # Whoever holds the lock decides whether Patroni runs.
        self.lock = threading.Lock()
        self.process: subprocess.Popen[bytes] | None = None
        self.needs_reload = False
        self.version = self.password = ""
        # Until settings.py has run, the parameters from the start of the member apply.
        self.initial: Json = config()["inputs"]["parameters"]

    def start(self, version: str, password: str) -> None:
        self.version, self.password = version, password
        write(PATRONI_FILE, json.dumps(self.settings()))
        self.process = subprocess.Popen(["patroni", PATRONI_FILE])

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()
        if (DATA / "postmaster.pid").exists() and self.process:
            subprocess.run([programs(self.version) / "pg_ctl", "stop", "--mode=immediate", "-D", DATA], check=False)
        self.process = None

    def reload(self) -> None:
        self.needs_reload |= write(PATRONI_FILE, json.dumps(self.settings()))
        if self.needs_reload and self.process:
            patroni("GET /patroni")  # The signal would end a Patroni that is still starting.
            self.needs_reload = False
            self.process.send_signal(signal.SIGHUP)

    def settings(self) -> Json:
        settings: Json = deepcopy(parse_yaml(Path(os.environ["PATRONI_TEMPLATE"]).read_text()))
        inputs, server = config()["inputs"], settings["postgresql"]
        settings |= {
            "namespace": epochs.key_prefix(),
            "tags": {"nofailover": True, "nosync": True} if is_full() else {},
        }
        settings["restapi"]["authentication"] = {"username": "member", "password": self.password}
        settings["etcd3"]["hosts"] = etcd_endpoints()
        if epochs.of_data() or inputs["restore_from"]:
            del settings["bootstrap"]  # A member without data must not create an empty database.
        server["bin_dir"] = str(programs(self.version))
        server["pg_ident"].append(f"own {pwd.getpwuid(os.getuid()).pw_name} postgres")
        defaults = {**server["parameters"], "max_slot_wal_keep_size": f"{shutil.disk_usage(ROOT).total // 10 >> 20}MB"}
        if archive.is_enabled():
            defaults["restore_command"] = catch_up.restore_command()
        # Local parameters would override those that settings.py has tested and stored in etcd.
        managed = managed_parameters()
        server["parameters"] = {name: value for name, value in defaults.items() if name not in (managed or {})}
        server["parameters"] |= {
            "khutulun.epoch": epochs.of_data() or "first",
            **(self.initial if managed is None else {}),
        }
        sockets = (self.initial if managed is None else managed).get("unix_socket_directories", "")
        server["parameters"]["unix_socket_directories"] = ",".join(
            sorted({"/tmp", *map(str.strip, sockets.split(","))} - {""})
        )
        if archive.is_enabled():
            push = f"pgbackrest --stanza={archive.stanzas()[-1]} archive-push %p" if has_data() else "false"
            command = f"timeout --foreground -s KILL {archive.COMMAND_SECONDS_MAX} {push} || exit 1"
            server["parameters"] |= {"archive_mode": "on", "archive_command": command}
        return settings


def managed_parameters() -> Json | None:
    text = read_json(DATA / SHARED_CONFIG).get("managed_parameters")
    return None if text is None else dict(json.loads(text))


def etcd_endpoints() -> list[str]:
    # After a recovery, other hosts may still run the earlier cluster. Patroni learns the members from the local etcd.
    return list(config()["etcd"][: 1 if epochs.current()["etcd"] else None])


def shared_value(key: str, default: str = "") -> str:
    """Reads a key in etcd. Stores the default first, unless the key exists."""
    cause = Failure("etcd has no members")
    for endpoint in etcd_endpoints():
        try:
            if default:
                is_new = {"key": encode(key), "target": "CREATE", "create_revision": "0"}
                etcd(
                    "kv/txn",
                    {"compare": [is_new], "success": [{"request_put": {"key": encode(key), "value": encode(default)}}]},
                    endpoint,
                )
            return etcd_value(key, endpoint)
        except Failure as error:
            cause = error
    raise Failure(f"etcd has no quorum: {cause}")


def api_password() -> str:
    """Returns the password for changes through Patroni's API. The proxies have a certificate, but no access to etcd."""
    return shared_value("/api-password", secrets.token_hex(24))
