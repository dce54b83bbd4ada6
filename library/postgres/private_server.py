"""Runs a PostgreSQL server that no client and no other member can reach, to test settings or to replay an archive."""

import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from common import Failure, Json, run
from local import ROOT, programs, sql, version_of

ISOLATION = {
    "archive_mode": "off",
    "ident_file": "/dev/null",
    "lc_messages": "C",
    "listen_addresses": "",
    "log_destination": "stderr",
    "logging_collector": "off",
    "port": "5432",
    "primary_conninfo": "",
    "ssl": "off",
    "synchronous_standby_names": "",
}


class Server:
    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def sql(self, statement: str, *values: object, dbname: str = "postgres") -> list[Any]:
        return sql(statement, *values, host=str(self.folder), port=5432, dbname=dbname)

    def logged(self, pattern: str) -> list[str]:
        return re.findall(pattern, (self.folder / "log").read_text(errors="replace"))


@contextmanager
def started(data: Path, settings: Json) -> Iterator[Server]:
    with tempfile.TemporaryDirectory() as folder, open(f"{folder}/log", "w") as output:
        server = Server(Path(folder))
        Path(folder, "hba").write_text("local all postgres trust\n")
        settings = {**settings, **ISOLATION, "unix_socket_directories": folder, "hba_file": f"{folder}/hba"}
        options = [word for name, value in settings.items() for word in ["-c", f"{name}={value}"]]
        process = subprocess.Popen([programs(version_of(data)) / "postgres", "-D", data, *options], stderr=output)
        try:
            while not is_ready(data, process.pid):
                if process.poll() is not None:
                    lines = server.logged(r"(?:(?:FATAL|PANIC|ERROR): +|(?=last completed transaction))(.*)")
                    raise Failure("; ".join(lines[-3:] or server.logged(".+")[-3:]))
                time.sleep(0.2)
            server.sql("SELECT 1")
            yield server
        finally:
            process.send_signal(signal.SIGINT)
            process.wait()


def is_ready(data: Path, pid: int) -> bool:
    try:
        words = (data / "postmaster.pid").read_text().split()
    except FileNotFoundError:
        return False
    return words[:1] == [str(pid)] and words[-1] == "ready"


def check_parameters(version: str, parameters: Json) -> Json:
    """Starts an empty server with the parameters. Returns their values in the units of pg_settings."""
    if not parameters:
        return {}
    data = ROOT / "scratch"
    shutil.rmtree(data, ignore_errors=True)
    try:
        run(programs(version) / "initdb", "--no-sync", "--username=postgres", "--locale=C.UTF-8", data)
        # The real server may be using all huge pages.
        with started(data, {**parameters, "huge_pages": "off"}) as server:
            names = [
                name.lower() for name in parameters if name not in [*ISOLATION, "huge_pages", "unix_socket_directories"]
            ]
            query = "SELECT name, reset_val FROM pg_settings WHERE lower(name) = ANY (%s) AND source = 'command line'"
            return dict(server.sql(query, names))
    except Failure as error:
        raise Failure(f"PostgreSQL rejects the input parameters: {error}") from None
    finally:
        shutil.rmtree(data, ignore_errors=True)
