"""Restores a backup and its WAL into a separate directory, and proves that the result works."""

import json
import shlex
import shutil
import time
from datetime import datetime
from pathlib import Path

import archive
import private_server
from common import MARK, Failure, Json, read_json, utc
from local import ROOT, SHARED_CONFIG, sql

SPARE_BYTES = 2**29
# Like the target "latest", but accepts that the recovery stops at missing WAL.
BEFORE_GAP = "before-gap"


def parse_time(text: str) -> datetime | None:
    if text in ["latest", BEFORE_GAP]:
        return None
    try:
        target = datetime.fromisoformat(text.replace(" UTC", "Z"))
    except ValueError:
        target = None
    if target is None or target.tzinfo is None:
        raise Failure(f'"{text}" is not a time with a zone. Write it like {utc(time.time())}, or write latest')
    if target.timestamp() > time.time():
        raise Failure(f"{text} is in the future. The time is {utc(time.time())}")
    return target


def choose(to: str, source: str = "") -> Json:
    """Returns the newest backup before a time. `source` is SERVICE or SERVICE/STANZA, by default the local data."""
    if not archive.is_enabled():
        raise Failure("The service has no archive. Set the input archive, or restore a dump")
    archive.check_directory()
    target = parse_time(to)
    folder, _, only = (source or archive.FOLDER).partition("/")
    found = [
        {
            "folder": folder,
            "stanza": stanza,
            "label": each["label"],
            "at": each["timestamp"]["stop"] + 1,
            "bytes": each["info"]["size"],
        }
        for stanza, backups in archive.backups(folder).items()
        if (only in ["", stanza] if source else stanza in archive.stanzas())
        for each in backups
    ]
    if not found:
        raise Failure(f"The archive has no backup in {archive.path_of(source or folder)}")
    usable = [each for each in found if target is None or each["at"] <= target.timestamp()]
    if not usable:
        raise Failure(
            f"The archive has no backup before {to}. The earliest time is {utc(min(each['at'] for each in found))}"
        )
    backup = max(usable, key=lambda each: each["at"])
    return {**backup, "name": "backup {label} of {folder}/{stanza}".format(**backup)}


def restore(data: Path, to: str, source: str = "") -> str:
    """Returns a description of the result. Leaves nothing behind if it fails."""
    backup = choose(to, source)
    shutil.rmtree(data, ignore_errors=True)
    require_space(backup["bytes"])
    options = [
        f"--stanza={backup['stanza']}",
        f"--repo1-path={archive.path_of(backup['folder'])}",
        f"--pg1-path={data}",
    ]
    try:
        # Read before the recovery, because a running primary keeps adding segments.
        newest = archive.newest_segment(backup["folder"], backup["stanza"])
        archive.pgbackrest("restore", *options, f"--set={backup['label']}", "--type=none", timeout=None)
        (data / "recovery.signal").touch()
        with private_server.started(data, recovery_settings(data, options, parse_time(to))) as server:
            names = [
                name
                for (name,) in server.sql(
                    "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 AND NOT datistemplate ORDER BY 1"
                )
            ]
            tables = sum(server.sql("SELECT count(*) FROM pg_stat_user_tables", dbname=name)[0][0] for name in names)
            [*_, end] = [utc(backup["at"]), *server.logged("last completed transaction was at log time (.*)")]
            # PostgreSQL takes a missing segment for the end of the archive.
            replayed = server.logged(r'restored log file "([0-9A-F]{24})"')
            if to == "latest" and newest not in replayed:
                raise Failure(
                    f"The archive has a gap after the WAL segment {max(replayed)}, and continues up to {newest}. "
                    f"The last commit before the gap was at {end}. To restore only the data up to that commit, "
                    f"write {BEFORE_GAP} as the time"
                )
            set_passwords(server, current_passwords())
    except Failure as error:
        shutil.rmtree(data, ignore_errors=True)
        raise Failure(f"Cannot restore {backup['name']} to {to}, so nothing was changed: {error}") from None
    return f"Restored {backup['name']}, up to the commit at {end} (databases: {', '.join(names)}; tables: {tables})"


def current_passwords() -> Json:
    """Returns the password hashes of the managed roles, or none if the local server does not run."""
    try:
        return dict(
            sql("SELECT rolname, rolpassword FROM pg_authid WHERE shobj_description(oid, 'pg_authid') = %s", MARK)
        )
    except Failure:
        return {}


def set_passwords(server: private_server.Server, hashes: Json) -> None:
    """Keeps retired passwords from working. A managed role without a hash has no password until logins.py sets one."""
    query = """SELECT format('ALTER ROLE %%I PASSWORD %%L', rolname, %s::json ->> rolname) FROM pg_roles
      WHERE rolname = ANY (%s) OR shobj_description(oid, 'pg_authid') = %s"""
    for (statement,) in server.sql(query, json.dumps(hashes), list(hashes), MARK):
        server.sql(statement)


def require_space(size: int) -> None:
    needed, free = size + SPARE_BYTES, shutil.disk_usage(ROOT).free
    if free < needed:
        raise Failure(
            f"A second copy of the data needs {needed >> 20} MiB in {ROOT}, but only {free >> 20} MiB are free"
        )


def recovery_settings(data: Path, options: list[str], target: datetime | None) -> Json:
    original = read_json(data / SHARED_CONFIG).get("postgresql", {}).get("parameters", {})
    return {
        **{
            name: original[name]
            for name in ["max_prepared_transactions", "shared_preload_libraries"]
            if name in original
        },
        **({"recovery_target_time": target.isoformat(" "), "recovery_target_action": "promote"} if target else {}),
        # PostgreSQL takes an exit code below 126 for the end of the archive, but only 1 means that.
        "restore_command": f'pgbackrest {shlex.join(options)} archive-get %f "%p" || exit $(($? == 1 ? 1 : 126))',
        "config_file": "/dev/null",
        "hot_standby": "off",
        # The result is read from the log.
        "log_min_messages": "warning",
        # A subscription of the copy must not consume the changes that are meant for the original.
        "max_worker_processes": 0,
    }
