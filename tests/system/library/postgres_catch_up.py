"""Lets a real replica catch up from the archive after a failover, and prints the results.

The archive also has a row that only the lost primary had. Direct calls replace the requests between the members.
"""

import json
import shutil
from contextlib import suppress

from postgres_primary import ARCHIVE, ROOT, start_primary

archive, archiver, catch_up, common, local = map(__import__, ["archive", "archiver", "catch_up", "common", "local"])
PROGRAMS = local.programs("")
REPLICA, SUCCESSOR = ROOT / "replica", ROOT / "successor"
members = {}
catch_up.log = lambda _message: None
catch_up.ask_all = lambda: members
catch_up.call = lambda _member, _action, _timeout, **arguments: catch_up.removed_segments(**arguments)


def control(data, *words):
    common.run(PROGRAMS / "pg_ctl", "--log=/tmp/servers.log", "-D", data, *words)


def commit(name):
    local.sql("INSERT INTO public.orders VALUES (%s)", name)
    segment = archiver.mark()
    common.wait_until(lambda: archiver.is_sent(segment), 120, "The segment was not archived")


def rows():
    return [name for (name,) in local.sql("SELECT name FROM public.orders ORDER BY 1", port=5433)]


def fetch_for_request():
    """Returns the files that are fetched for the replica's next request."""
    catch_up.REQUESTS.unlink(missing_ok=True)
    common.wait_until(lambda: catch_up.REQUESTS.exists() and catch_up.REQUESTS.stat().st_size > 200, 60, "No requests")
    with suppress(common.Failure):
        catch_up.fetch()
    return [each.name for each in ROOT.glob("fetched-wal/0*")]


def count_marks_in_outage():
    ARCHIVE.chmod(0)
    archiver.BUSY_SECONDS = 0
    before = len(archiver.marks)
    for _ in range(3):
        local.sql("SELECT txid_current()")
        archiver.mark_if_due()
    during = len(archiver.marks) - before
    ARCHIVE.chmod(0o700)
    common.wait_until(lambda: archiver.is_sent(archiver.marks[-1][1]), 120, "The segment was not archived")
    archiver.mark_if_due()
    return {"during": during, "after": len(archiver.marks) - before - during}


start_primary("0")
local.sql("CREATE TABLE public.orders AS SELECT 'first' AS name")
common.run(PROGRAMS / "pg_basebackup", "-h", "/tmp", "-U", "postgres", "-RN", "--checkpoint=fast", "-D", REPLICA)
commit("missed")
common.run(PROGRAMS / "pg_basebackup", "-h", "/tmp", "-U", "postgres", "-RN", "--checkpoint=fast", "-D", SUCCESSOR)
commit("abandoned")
control(local.DATA, "stop", "--mode=immediate")
with open(REPLICA / "postgresql.auto.conf", "a") as settings:
    settings.write(f"port = 5433\nwal_retrieve_retry_interval = 50\nrestore_command = '{catch_up.restore_command()}'\n")
control(REPLICA, "start")
results = {"without_primary": fetch_for_request()}

shutil.rmtree(local.DATA)
SUCCESSOR.rename(local.DATA)
control(local.DATA, "start", "--options=-c primary_conninfo=")
control(local.DATA, "promote")
for name in ["second", "third"]:
    commit(name)
    local.sql("CHECKPOINT")
members["db-1"] = {"epoch": "", "is_primary": True}

(ROOT / "data-epoch.json").write_text(json.dumps({"id": "000-0001-abcd"}))
results["other_epoch"] = catch_up.removed_segments("", "000000010000000000000001")["segments"]
(ROOT / "data-epoch.json").unlink()

history = local.DATA / "pg_wal/00000002.history"
original = history.read_text()
history.write_text(original.replace("no recovery target specified", "another promotion"))
results["other_history"] = fetch_for_request()
history.write_text(original)
results["rows_before"] = rows()

local.sql("INSERT INTO public.orders VALUES ('streamed')")
common.wait_until(lambda: catch_up.fetch() or "streamed" in rows(), 120, "The replica does not catch up")
catch_up.fetch()
results |= {
    "rows": rows(),
    "left": [each.name for each in ROOT.glob("fetched-wal/*")],
    "marks": count_marks_in_outage(),
}
print(json.dumps(results))
