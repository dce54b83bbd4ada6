"""Fetches WAL from the archive for a replica that is too far behind to stream.

The restore_command never waits for the archive, because PostgreSQL also runs the command before it streams and while
it is promoted. The command takes a file that was fetched earlier, or records the request and fails. The primary chooses
the files, because the archive may also have WAL that a failover has abandoned.
"""

import re
from itertools import takewhile
from pathlib import Path

import archive
import epochs
from common import TIMEOUT_SECONDS, Failure, Json, ask_all, call, log, primary_of, run
from local import DATA, ROOT, sql
from wal import segments_between

REQUESTS = Path("/tmp/requested-wal")
FETCHED = ROOT / "fetched-wal"
# pgBackRest writes here, so that PostgreSQL never sees a part of a file.
PARTIAL = FETCHED / "partial"
BATCH_SEGMENTS_MAX = 16


def restore_command() -> str:
    """The command runs in the data directory. A file's name has its epoch, so the data of another epoch never gets it."""
    return f"mv ../{FETCHED.name}/%f@{epochs.of_data()} %p 2> /dev/null || {{ echo %f >> {REQUESTS}; exit 1; }}"


def removed_segments(epoch: str, first: str) -> Json:
    """Runs on the primary. Lists the segments of its history from `first` on that it cannot stream any more."""
    [(last,)] = sql("SELECT pg_walfile_name(pg_current_wal_lsn())")
    file = DATA / f"pg_wal/{last[:8]}.history"
    history = file.read_text() if file.exists() else ""
    names = segments_between(first, last, history)[:BATCH_SEGMENTS_MAX] if epoch == epochs.of_data() else []
    return {
        "stanza": archive.stanzas()[-1],
        "segments": list(takewhile(lambda name: not (DATA / "pg_wal" / name).exists(), names)),
        "history": {file.name: history} if history else {},
    }


def fetch() -> None:
    """Fetches the segments that follow the newest request, and deletes all other fetched files."""
    if not REQUESTS.exists():
        return
    requests = re.findall(r"^[0-9A-F]{24}$", REQUESTS.read_text(), re.MULTILINE)
    REQUESTS.unlink()
    epoch, primary = epochs.of_data(), requests and primary_of(ask_all())
    answer = call(primary, "removed_segments", TIMEOUT_SECONDS, epoch=epoch, first=requests[-1]) if primary else {}
    files = {FETCHED / f"{name}@{epoch}": name for name in answer.get("segments", [])}
    FETCHED.mkdir(exist_ok=True)
    for each in set(FETCHED.iterdir()) - files.keys():
        each.unlink(missing_ok=True)
    if not files:
        return
    # Two promotions can choose the same number for their timelines.
    for name, history in answer["history"].items():
        if download(answer["stanza"], name) and PARTIAL.read_text() != history:
            raise Failure(f"The archive's {name} is not that of {primary}. Run patronictl reinit for this replica")
    for file, name in files.items():
        if file.exists():
            continue
        if not download(answer["stanza"], name):
            raise Failure(f"Neither {primary} nor the archive has {name}. Run patronictl reinit for this replica")
        PARTIAL.rename(file)
    log(f"Fetched the WAL up to {answer['segments'][-1]} from the archive")


def download(stanza: str, name: str) -> bool:
    """Writes a file of the archive to PARTIAL. Returns false if the archive lacks the file."""
    PARTIAL.unlink(missing_ok=True)
    command = ["pgbackrest", "archive-get", f"--stanza={stanza}", name, str(PARTIAL)]
    run(*command, timeout=archive.COMMAND_SECONDS_MAX, allowed_code=1)
    return PARTIAL.exists()
