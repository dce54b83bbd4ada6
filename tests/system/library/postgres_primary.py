"""Configures the modules of library/postgres for a real PostgreSQL and pgBackRest. Import this before those modules.

Run the test as an ordinary user with a private /tmp.
"""

import json
import os
from pathlib import Path

ROOT = Path("/tmp/khutulun.db.data-0")
ARCHIVE = Path("/tmp/archive")
inputs = {"archive": str(ARCHIVE), "archive_group": "", "archive_secrets": {}, "archive_options": {}, "archive_days": 1}
ROOT.mkdir()
ARCHIVE.mkdir()
Path("/tmp/config.json").write_text(json.dumps({"instance": "db-0", "ports": {"sql": 5432}, "inputs": inputs}))
os.environ.update(
    DATA_DIR=str(ROOT),
    CONFIG_FILE="/tmp/config.json",
    PATRONICTL_CONFIG_FILE="/tmp/patroni.json",
    PGBACKREST_CONFIG="/tmp/pgbackrest.conf",
)
archive, common, local = map(__import__, ["archive", "common", "local"])


def start_primary(wal_keep_size):
    programs = local.programs("")
    common.run(programs / "initdb", "--no-sync", "--username=postgres", "--locale=C.UTF-8", local.DATA)
    archive.write_config()
    settings = {
        "archive_mode": "on",
        "archive_command": f"pgbackrest --stanza={archive.stanzas()[-1]} archive-push %p",
        "fsync": "off",
        "listen_addresses": "",
        "port": 5432,
        "unix_socket_directories": "/tmp",
        "wal_keep_size": wal_keep_size,
    }
    (local.DATA / "postgresql.auto.conf").write_text("".join(f"{key} = '{it}'\n" for key, it in settings.items()))
    archive.pgbackrest("stanza-create", f"--stanza={archive.stanzas()[-1]}", "--no-online")
    common.run(programs / "pg_ctl", "start", "--log=/tmp/primary.log", "-D", local.DATA)
