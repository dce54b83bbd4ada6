"""Keeps the archive restorable up to the present, and knows how far it is. Acts only on the primary."""

import time
from collections import deque

import archive
from common import Failure, Json, log, wait_until
from local import DATA, sql, version_of
from wal import segments_between

BUSY_SECONDS = 30
IDLE_SECONDS = 900
DELAY_SECONDS_MAX = 60
REPAIRS_MAX = 64

# The time, the WAL segment and the transaction of the recent marks.
marks: deque[tuple[float, str, int]] = deque(maxlen=10_000)
state: Json = {}


def mark() -> str:
    """Commits a transaction and closes its segment, because PostgreSQL restores only to a time that a commit follows."""
    now, [(transaction,)] = time.time(), sql("SELECT txid_current()")
    [(segment,)] = sql("SELECT pg_walfile_name(pg_switch_wal() - 1)")
    marks.append((now, segment, transaction))
    return str(segment)


def mark_if_due() -> None:
    [(next_transaction,)] = sql("SELECT txid_snapshot_xmax(txid_current_snapshot())")
    at, _, transaction = marks[-1] if marks else (0, "", 0)
    if time.time() - at > (BUSY_SECONDS if next_transaction != transaction + 1 else IDLE_SECONDS):
        mark()


def is_sent(segment: str) -> bool:
    return (DATA / f"pg_wal/archive_status/{segment}.done").exists() or not (DATA / "pg_wal" / segment).exists()


def flush() -> None:
    segment = mark()
    wait_until(lambda: is_sent(segment), 2 * DELAY_SECONDS_MAX, "The newest WAL does not reach the archive")
    if backups := archive.own_backups():
        fill_gaps(backups[-1], segment)


def fill_gaps(backup: Json, last: str) -> bool:
    """Archives the segments that a lost primary never sent, or that were dropped. Returns whether none is missing now."""
    history, stanza = DATA / f"pg_wal/{last[:8]}.history", archive.stanzas()[-1]
    needed = segments_between(backup["archive"]["start"], last, history.read_text() if history.exists() else "")
    path = f"archive/{stanza}/{version_of(DATA)}-{backup['database']['id']}"
    listed = [
        name
        for folder in {"", *(each[:16] for each in needed)}
        for name in archive.pgbackrest("repo-ls", f"{path}/{folder}".rstrip("/")).split()
    ]
    # Without its history file, a recovery would not find a later timeline.
    needed += [
        f"{each:08X}.history"
        for each in range(int(backup["archive"]["start"][:8], 16) + 1, int(last[:8], 16) + 1)
        if (DATA / f"pg_wal/{each:08X}.history").exists()
    ]
    missing = [DATA / "pg_wal" / each for each in sorted(set(needed) - {name.partition("-")[0] for name in listed})]
    if len(missing) > REPAIRS_MAX or not all(each.exists() for each in missing):
        return False
    for each in missing:
        archive.pgbackrest("archive-push", f"--stanza={stanza}", "--archive-push-queue-max=1PiB", str(each))
    return True


def verify() -> None:
    """Checks that the newest backup and all WAL since then are in the archive, and otherwise makes a backup."""
    try:
        archive.check_directory()
        backups = archive.own_backups()
        if not backups:
            state.pop("until", None)
            state.setdefault("fault", "The archive has no backup yet")
            archive.back_up(only_first=True)
            flush()
            backups = archive.own_backups()
        state.update(since=backups[0]["timestamp"]["stop"] + 1, backup=backups[-1]["timestamp"]["stop"])
        at, segment, _ = next((each for each in reversed(list(marks)) if is_sent(each[1])), (0, "", 0))
        if at > state.get("until", 0):
            if not fill_gaps(backups[-1], segment):
                state["fault"] = "The archive lacks some WAL, so a new backup is running"
                log(state["fault"])
                archive.back_up()
                return flush()
            if at > state["since"]:
                state["until"] = at
        state.pop("fault", None)
    except Failure as error:
        state["fault"] = str(error)


def status() -> Json:
    [(delay,)] = sql(
        "SELECT extract(epoch FROM now() - min(modification))::int FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"
    )
    is_late = (delay or 0) > DELAY_SECONDS_MAX
    return {**({"fault": "WAL does not reach the archive. See the log of the primary"} if is_late else {}), **state}
