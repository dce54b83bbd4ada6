"""Runs the archiver and the restore of library/postgres against real PostgreSQL and pgBackRest, and prints the results.

The primary commits one row, then 80,000 rows, then one more. The push of the middle segment is interrupted.
Three passwords change after the last commit.
"""

import json
import os
import re
import time

from postgres_primary import ARCHIVE, ROOT, start_primary

archive, archiver, common, local, private_server, restoring = map(
    __import__, ["archive", "archiver", "common", "local", "private_server", "restoring"]
)
archiver.log = lambda _message: None
HASHES = "SELECT rolname, rolpassword FROM pg_authid WHERE rolname IN ('rotated', 'removed', 'own')"


def commit(rows):
    """Returns the time and the segment of the mark that follows the rows, once the segment is archived."""
    local.sql("INSERT INTO public.orders SELECT generate_series(1, %s)", rows)
    segment = archiver.mark()
    common.wait_until(lambda: archiver.is_sent(segment), 120, "The segment was not archived")
    return archiver.marks[-1][0], segment


def interrupt_push(segment):
    """Leaves the file that pgBackRest's storage/posix/write.c leaves if it is killed."""
    for complete in list(ARCHIVE.rglob(f"{segment}-*.zst")):
        os.truncate(complete.rename(f"{complete}.pgbackrest.tmp"), 100)


def restore(to):
    """Returns the number of restored rows, or the error."""
    try:
        restoring.restore(ROOT / "restored", to)
    except common.Failure as error:
        return re.sub(r"backup \S+ of \S+", "BACKUP", str(error))
    with private_server.started(ROOT / "restored", {}) as server:
        return server.sql("SELECT count(*) FROM public.orders")[0][0]


def refuse_backup(**_options):
    raise common.Failure("The disk is full")


start_primary("1GB")
local.sql("CREATE TABLE public.orders (id int)")
for role in ["rotated", "removed", "own"]:
    local.sql(f"CREATE ROLE {role} LOGIN PASSWORD 'old'")
    local.sql(f"COMMENT ON ROLE {role} IS %s", "Listed in the input logins" if role != "own" else None)
old_hashes = dict(local.sql(HASHES))
archive.back_up()
common.wait_until(lambda: time.time() > archive.own_backups()[0]["timestamp"]["stop"] + 1, 10, "The clock stands")
(first_at, first), (_, middle), (last_at, _) = commit(1), commit(80_000), commit(1)
local.sql("ALTER ROLE rotated PASSWORD 'new'; ALTER ROLE removed NOLOGIN PASSWORD NULL; ALTER ROLE own PASSWORD 'new'")
interrupt_push(middle)
results = {"segment": first, "with_gap": restore("latest"), "is_left": (ROOT / "restored").exists()}
results["before_gap"] = restore("before-gap")
with private_server.started(ROOT / "restored", {}) as copy:
    ages = {**dict.fromkeys(old_hashes.values(), "old"), **{each: "new" for _, each in local.sql(HASHES)}, None: "none"}
    results["passwords"] = {role: ages[each] for role, each in copy.sql(HASHES)}

archiver.verify()
results["filled"] = {"rows": restore("latest"), "is_current": archiver.state["until"] == last_at}

# This time no member has the segment, and no new backup can replace it.
interrupt_push(middle)
(local.DATA / "pg_wal" / middle).unlink()
archive.back_up = refuse_backup
commit(1)
archiver.verify()
results["lost"] = {"fault": archiver.state.get("fault"), "stops_at_gap": archiver.state.get("until") == first_at}
print(json.dumps(results))
