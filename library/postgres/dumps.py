"""Writes and loads the logical dump in $DUMPS_DIR.

Usage: dumps.py write | load [DATABASE...] | trial FOLDER | export | import

A dump consists of roles.sql, database.dump for the input database, and databases/NAME.dump for the others.
"""

import fcntl
import os
import pwd
import re
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from urllib.parse import quote, unquote

from common import Failure, log, run, run_main, utc, write

PARTS = ["roles.sql", "databases", "database.dump"]
FETCHED_SECONDS_MAX = 7 * 86400
NAME_BYTES_MAX = 63
# From this version on, pg_restore sets transaction_timeout, which earlier servers reject.
TRANSACTION_TIMEOUT_VERSION = 17
IDENTIFIER = r'(?:(?:"[^"]*")+|\w+)'


def uri(database: str) -> str:
    return f"--dbname=postgresql:///{quote(database, safe='')}"


def sql(script: str, database: str = "template1") -> list[str]:
    return run("psql", "-XqAt0", "--set=ON_ERROR_STOP=1", uri(database), stdin=script).split("\0")[:-1]


def server_version() -> int:
    return int(sql("SHOW server_version_num")[0]) // 10000


def programs_from(version: int) -> list[Path]:
    """Returns the folders with the programs of this major version and of later ones, oldest first.

    Debian's /usr/bin/pg_dump may run any installed version. Other distributions have one version, in /usr/bin.
    """
    found = {float(each.parts[4]): each.parent for each in Path("/usr/lib/postgresql").glob("*/bin/pg_restore")}
    return [found[each] for each in sorted(found) if each >= version] or [Path("/usr/bin")]


def reader_of(file: Path, version: int) -> Path:
    """Returns the pg_restore of a version, or the next one that reads the file, which a newer pg_dump may have written."""
    *readers, newest = (each / "pg_restore" for each in programs_from(version))
    for reader in readers:
        with suppress(Failure):
            run(reader, "--list", file)
            return reader
    return newest


def restore_into(database: str, file: Path, reader: Path) -> None:
    reader_version = int(re.findall(r"\d+", run(reader, "--version"))[0])
    if server_version() < TRANSACTION_TIMEOUT_VERSION <= reader_version:
        script = """"$0" --file=- "$1" | sed '1,30{/^SET transaction_timeout = 0;$/d}' | "${@:2}" > /dev/null"""
        psql = [str(reader.with_name("psql")), "-X", "--set=ON_ERROR_STOP=1", "--single-transaction", "--file=-"]
        run("bash", "-o", "pipefail", "-c", script, reader, file, *psql, uri(database))
    else:
        run(reader, uri(database), "--single-transaction", file)


def identifier(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def statements(script: str) -> list[str]:
    """Splits the output of pg_restore or pg_dumpall, without its comments and psql commands."""
    return [
        each for each in re.findall(r"""^(?:--|\\).*|^(\w(?:[^'";]|'[^']*'|"[^"]*")*;)""", script, re.MULTILINE) if each
    ]


def databases() -> list[str]:
    return sql("SELECT datname FROM pg_database WHERE datallowconn AND datname <> 'template1'")


def is_empty(database: str) -> bool:
    catalogs = ["pg_class", "pg_proc", "pg_type", "pg_largeobject_metadata"]
    return not sql(" UNION ".join(f"SELECT 1 FROM {each} WHERE oid >= 16384" for each in catalogs), database)


def stamp(folder: Path) -> str:
    return str((folder / "database.dump").stat().st_ctime_ns)


def is_fetched(folder: Path) -> bool:
    """Whether `data restore` has put the dump here, and nothing has loaded it. A copy of a file has another ctime."""
    return (folder / "database.dump").exists() and not (
        (folder / "stamp").exists() and (folder / "stamp").read_text() == stamp(folder)
    )


def move(source: Path, target: Path) -> None:
    shutil.rmtree(target / "databases", ignore_errors=True)
    for part in PARTS:
        if (source / part).exists():
            (source / part).replace(target / part)


def write_dump(folder: Path, main: str) -> None:
    new, fetched = folder / "new", folder / "fetched"
    shutil.rmtree(new, ignore_errors=True)
    (new / "databases").mkdir(parents=True)
    names, programs = databases(), programs_from(server_version())[0]
    for name in {main, *names} - {f"{each}_{copy}" for each in names for copy in ["replaced", "restored"]}:
        if name == main or name != "postgres" or not is_empty(name):
            file = "database.dump" if name == main else f"databases/{quote(name, safe='')}.dump"
            run(programs / "pg_dump", "--format=custom", "--compress=0", uri(name), f"--file={new / file}")
    run(programs / "pg_dumpall", "--roles-only", "--quote-all-identifiers", f"--file={new / 'roles.sql'}")
    if fetched.exists() and (is_fetched(folder) or time.time() - fetched.stat().st_mtime > FETCHED_SECONDS_MAX):
        shutil.rmtree(fetched)
    if is_fetched(folder):
        fetched.mkdir()
        move(folder, fetched)
    move(new, folder)
    write(folder / "stamp", stamp(folder))
    new.rmdir()


def create_roles(folder: Path) -> None:
    """Creates the missing roles. Existing roles keep their current passwords and settings."""
    if not (folder / "roles.sql").exists():
        return
    existing = set(map(identifier, sql("SELECT rolname FROM pg_roles")))
    subjects = rf"(?:CREATE|ALTER|COMMENT ON) ROLE ({IDENTIFIER})|GRANT (?:({IDENTIFIER})|.*?) TO ({IDENTIFIER})"
    matches = [re.match(subjects, each) for each in statements((folder / "roles.sql").read_text())]
    sql(
        "\n".join(
            ["BEGIN;", *(each.string for each in matches if each and set(each.groups()) - existing - {None}), "COMMIT;"]
        )
    )


def definition(file: Path, name: str, reader: Path) -> tuple[str, list[str]]:
    """Returns the options of CREATE DATABASE, and the statements that give the database its owner, settings and rights."""
    entries = [
        line
        for line in run(reader, "--create", "--list", file).splitlines()
        if re.match(r"[\d; ]+([A-Z ]+ - )?DATABASE ", line)
    ]
    found = statements(run(reader, "--create", "--use-list=/dev/stdin", "--file=-", file, stdin="\n".join(entries)))
    create, *others = [each for each in found if not each.startswith(("SET ", "SELECT "))]
    subject = rf"\bDATABASE {IDENTIFIER}"
    return re.split(subject, create, maxsplit=1)[1], [
        re.sub(subject, lambda _: f"DATABASE {identifier(name)}", each, count=1) for each in others
    ]


def files_in(folder: Path, main: str) -> dict[str, Path]:
    if not (folder / "database.dump").exists():
        raise Failure("There is no dump. Restore a backup of dumps-0 first.")
    return {**{unquote(each.stem): each for each in folder.glob("databases/*.dump")}, main: folder / "database.dump"}


def replace(name: str, file: Path) -> str:
    """Loads a dump beside the live database, and then swaps them. Deletes nothing before the swap has succeeded."""
    if len(f"{name}_restored".encode()) > NAME_BYTES_MAX:
        raise Failure(f"The name {name} is too long for a suffix. Load {file} with pg_restore --create")
    live, restored, replaced, dropped = (
        identifier(name + suffix) for suffix in ["", "_restored", "_replaced", "_dropped"]
    )
    reader = reader_of(file, server_version())
    options, properties = definition(file, name, reader)
    sql(f"DROP DATABASE IF EXISTS {restored} WITH (FORCE); CREATE DATABASE {restored} {options}")
    try:
        # The superuser ignores this limit.
        sql(f"ALTER DATABASE {restored} CONNECTION LIMIT 0")
        restore_into(f"{name}_restored", file, reader)
        sql("ANALYZE", f"{name}_restored")
        names = databases()
        is_kept = name in names and not is_empty(name)
        renames = [(replaced, dropped)] if is_kept and f"{name}_replaced" in names else []
        renames += [(live, replaced if is_kept else dropped)] if name in names else []
        script = [f"ALTER DATABASE {old} RENAME TO {new};" for old, new in [*renames, (restored, live)]]
        swap("\n".join([*script, f"ALTER DATABASE {live} CONNECTION LIMIT -1;", *properties]))
    finally:
        sql(f"DROP DATABASE IF EXISTS {restored} WITH (FORCE)")
    if any(new == dropped for _, new in renames):
        sql(f"DROP DATABASE {dropped} WITH (FORCE)")
    return f" The previous database is now {name}_replaced." if is_kept else ""


def swap(script: str) -> None:
    """A rename locks a database against new sessions, and waits 5 seconds for the others. Those are ended meanwhile."""
    command = [
        "psql",
        "-Xq1",
        "--set=ON_ERROR_STOP=1",
        uri("template1") + "?application_name=khutulun-swap",
        "--command",
        script,
    ]
    with subprocess.Popen(command) as process:
        while process.poll() is None:
            sql("""SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid IN (
              SELECT objid FROM pg_locks JOIN pg_stat_activity USING (pid)
              WHERE application_name = 'khutulun-swap' AND classid = 'pg_database'::regclass AND mode = 'AccessExclusiveLock')""")
            time.sleep(0.1)
    if process.returncode:
        raise Failure("Cannot swap the databases, so nothing was changed")


def load(folder: Path, main: str, chosen: list[str]) -> None:
    source = folder / "fetched" if (folder / "fetched").exists() and not is_fetched(folder) else folder
    files, existing = files_in(source, main), databases()
    if unknown := set(chosen) - files.keys():
        raise Failure(f"The dump has no database {', '.join(unknown)}. It has {', '.join(files)}")
    create_roles(source)
    is_complete = True
    for name, file in files.items():
        if name in chosen if chosen else name == main or name not in existing or is_empty(name):
            log(f"Restored {name} from the dump of {utc(file.stat().st_mtime)}.{replace(name, file)}")
            continue
        is_complete = False
        if not chosen:
            log(
                f"{name} has data, and was not changed. To restore it too, see operate/postgres-restore.md in the manual."
            )
    if is_complete:
        shutil.rmtree(folder / "fetched", ignore_errors=True)
        write(folder / "stamp", stamp(folder))


def trial(folder: Path) -> None:
    """Loads a dump into an empty server of its version. Drops root first, because a dump can run commands."""
    user = pwd.getpwnam("postgres")
    with tempfile.TemporaryDirectory(dir="/var/tmp") as home:
        shutil.copytree(folder, f"{home}/dump", symlinks=True, ignore=shutil.ignore_patterns("fetched", "new"))
        run("chown", "-hR", str(user.pw_uid), home)
        os.chdir(home)
        os.setgroups([])
        os.setgid(user.pw_gid)
        os.setuid(user.pw_uid)
        os.environ.update(HOME=home, PGHOST=home, PGDATA=f"{home}/data")
        files = files_in(Path("dump"), "khutulun_trial")
        header = run(programs_from(0)[-1] / "pg_restore", "--list", files["khutulun_trial"])
        version = int(re.findall(r"Dumped from database version: (\d+)", header)[0])
        os.environ["PATH"] = ":".join([*map(str, programs_from(version)), "/usr/bin", "/bin"])
        run("initdb", "--no-sync", "--locale=C.UTF-8")
        run("pg_ctl", "start", "--log=log", f"--options=-F -h '' -k {home}")
        try:
            create_roles(Path("dump"))
            for name, file in files.items():
                replace(name, file)
            log(f"Databases loaded into an empty server: {len(files)}")
        finally:
            run("pg_ctl", "stop", "--mode=immediate")


def transfer(folder: Path, main: str, *, is_export: bool) -> None:
    """Writes a new dump to the standard output, or loads all databases from the standard input."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    try:
        if is_export:
            write_dump(folder, main)
        if subprocess.run(["tar", "-c" if is_export else "-x", *PARTS], cwd=folder, check=False).returncode:
            raise Failure("The transfer is incomplete, so nothing was changed")
        if not is_export:
            load(folder, main, list(files_in(folder, main)))
    finally:
        shutil.rmtree(folder)


def main() -> None:
    action, *words = sys.argv[1:]
    if action == "trial":
        return trial(Path(words[0]))
    folder = Path(os.environ["DUMPS_DIR"])
    fcntl.flock(os.open(folder, os.O_RDONLY), fcntl.LOCK_EX)
    if action == "write":
        write_dump(folder, os.environ["DATABASE"])
    elif action == "load":
        load(folder, os.environ["DATABASE"], words)
    elif action in ["export", "import"]:
        transfer(folder / "transfer", os.environ["DATABASE"], is_export=action == "export")
    else:
        raise Failure(__doc__)


run_main(main)
