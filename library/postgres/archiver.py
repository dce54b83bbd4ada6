"""Keeps the archive restorable up to the present, and knows how far it is. Acts only on the primary."""

import re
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
# The names that archive-get accepts. An interrupted push leaves a file with the further suffix .pgbackrest.tmp.
COMPLETE_FILE = re.compile(r"([0-9A-F]{24})-[0-9a-f]{40}(?:\.(?:bz2|gz|lz4|xz|zst))?|([0-9A-F]{8}\.history)")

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
    at, segment, transaction = marks[-1] if marks else (0, "", 0)
    # Each mark uses a whole segment, so further marks would exhaust the space for waiting WAL.
    if segment and not is_sent(segment):
        return
    if time.time() - at > (BUSY_SECONDS if next_transaction != transaction + 1 else IDLE_SECONDS):
        mark()


def is_sent(segment: str) -> bool:
    return (DATA / f"pg_wal/archive_status/{segment}.done").exists() or not (DATA / "pg_wal" / segment).exists()


def flush() -> None:
    segment = mark()
    wait_until(lambda: is_sent(segment), 2 * DELAY_SECONDS_MAX, "The newest WAL does not reach the archive")
    if backups := archive.own_backups():
        fill_gaps(backups[-1], segment)


def fill_gaps(backup: Json, last: str) -> str | None:
    """Archives the segments that a lost primary never sent, or that were dropped.

    If that is impossible, returns the first missing file.
    """
    history, stanza = DATA / f"pg_wal/{last[:8]}.history", archive.stanzas()[-1]
    needed = segments_between(backup["archive"]["start"], last, history.read_text() if history.exists() else "")
    path = f"archive/{stanza}/{version_of(DATA)}-{backup['database']['id']}"
    archived = {
        match[1] or match[2]
        for folder in {"", *(each[:16] for each in needed)}
        for name in archive.pgbackrest("repo-ls", f"{path}/{folder}".rstrip("/")).split()
        if (match := COMPLETE_FILE.fullmatch(name))
    }
    # Without its history file, a recovery would not find a later timeline.
    needed += [
        f"{each:08X}.history"
        for each in range(int(backup["archive"]["start"][:8], 16) + 1, int(last[:8], 16) + 1)
        if (DATA / f"pg_wal/{each:08X}.history").exists()
    ]
    missing = [DATA / "pg_wal" / each for each in sorted(set(needed) - archived)]
    if len(missing) > REPAIRS_MAX or not all(each.exists() for each in missing):
        return missing[0].name
    for each in missing:
        archive.pgbackrest("archive-push", f"--stanza={stanza}", "--archive-push-queue-max=1PiB", str(each))
    return None


def stop_at_gap(gap: str) -> None:
    """Moves the newest restorable time back to the last mark before a missing file."""
    state.pop("until", None)
    if times := [at for at, segment, _ in list(marks) if segment < gap and at > state["backup"] + 1]:
        state["until"] = times[-1]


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
            if gap := fill_gaps(backups[-1], segment):
                stop_at_gap(gap)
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
