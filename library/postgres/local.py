"""Access to the local member: its files, PostgreSQL, Patroni and etcd."""

import base64
import os
import shutil
from contextlib import closing
from pathlib import Path
from typing import Any

import psycopg2
from common import TIMEOUT_SECONDS, Failure, Json, config, https, read_json

# The variable is for an administrator's psql. It would send Patroni and pgBackRest to the primary.
os.environ.pop("PGSERVICE", None)

ROOT = Path(os.environ["DATA_DIR"])
DATA = ROOT / "postgres"
PATRONI_FILE = Path(os.environ["PATRONICTL_CONFIG_FILE"])
# Patroni's copy of the configuration in etcd. Patroni fills an empty etcd from it.
SHARED_CONFIG = "patroni.dynamic.json"
FREE_BYTES_MIN = 64 * 2**20


def has_data() -> bool:
    return (DATA / "global/pg_control").exists()


def is_full() -> bool:
    return shutil.disk_usage(ROOT).free < FREE_BYTES_MIN


def version_of(data: Path) -> str:
    return (data / "PG_VERSION").read_text().strip()


def programs(version: str) -> Path:
    """Returns the folder with the programs of a major version, by default the newest."""
    # Debian keeps each version's programs outside PATH. Other distributions have one version.
    found = {path.parts[4]: path.parent for path in Path("/usr/lib/postgresql").glob("*/bin/postgres")}
    if not found:
        return Path("/usr/bin")
    if version and version not in found:
        raise Failure(
            f"The data needs PostgreSQL {version}, but this host has {', '.join(found)}. Install postgresql-{version}"
        )
    return found[version or max(found, key=float)]


def sql(statement: str, *values: object, **server: object) -> list[Any]:
    # Commits do not wait for a standby, and the users' defaults do not apply.
    options = "-c synchronous_commit=local -c statement_timeout=0 -c default_transaction_read_only=off -c search_path=pg_catalog"
    login = {"host": "/tmp", "port": config()["ports"]["sql"], "user": "postgres", "dbname": "postgres", **server}
    try:
        with closing(psycopg2.connect(connect_timeout=4, options=options, **login)) as connection:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(statement, values or None)
            return list(cursor) if cursor.description else []
    except psycopg2.Error as error:
        raise Failure(" ".join(str(error).split())) from None


def patroni(request: str, body: object = None, timeout: float | None = TIMEOUT_SECONDS) -> Any:
    api = read_json(PATRONI_FILE).get("restapi")
    if not api:
        raise Failure("Patroni has not started")
    login = encode("{username}:{password}".format(**api["authentication"]))
    return https(api["connect_address"], request, body, timeout=timeout, Authorization=f"Basic {login}")


def etcd(path: str, body: Json, endpoint: str = "") -> Json:
    """Sends a request to etcd, by default to the member on this host."""
    return dict(https(endpoint or config()["etcd"][0], f"POST /v3/{path}", body, node="etcd", timeout=4))


def etcd_value(key: str, endpoint: str = "", *, may_be_stale: bool = False) -> str:
    found = etcd("kv/range", {"key": encode(key), "serializable": may_be_stale}, endpoint).get("kvs", [{}])
    return base64.b64decode(found[0].get("value", "")).decode()


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()
