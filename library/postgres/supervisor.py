"""The main process of a member. It runs Patroni on the data of the newest epoch, and does the primary's chores."""

import json
import shutil
import signal
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import archive
import archiver
import catch_up
import epochs
import member_api
import private_server
import restoring
from common import Failure, ask_all, config, log, read_json, replicas_of, run, run_main, write
from local import DATA, ROOT, SHARED_CONFIG, has_data, is_full, patroni, programs, sql, version_of
from patroni_process import Patroni, api_password, managed_parameters, shared_value

server = Patroni()


def repeat(seconds: float, task: Callable[[], None]) -> None:
    """Runs a task for ever, and logs each new error."""
    last = ""
    while True:
        try:
            task()
            last = ""
        except Exception as error:  # noqa: BLE001 A failed chore must not stop the database.
            if str(error) != last:
                log(error if isinstance(error, Failure) else repr(error))
            last = str(error)
        time.sleep(seconds)


def supervise() -> None:
    with server.lock:
        if server.process and server.process.poll() is not None:
            sys.exit(f"Patroni ended with exit code {server.process.returncode}")
        if epochs.of_data() != epochs.current()["id"]:
            server.stop()
            epochs.switch_data()
            forget_archive()
        if epochs.renew_etcd():
            return
        if archive.is_enabled():
            archive.write_config()
        if server.process:
            with suppress(Failure):
                server.reload()
        elif epochs.confirmed.wait(30):
            start()
        else:
            raise Failure(
                "Waiting for the agent or the other members, to confirm that no recovery has replaced this member. "
                f"If you are sure: touch {epochs.OVERRIDE}"
            )


def start() -> None:
    if epochs.of_data() != epochs.current()["id"]:
        return
    inputs, password = config()["inputs"], api_password()
    is_new = not (
        has_data() or epochs.of_data() or shared_value(f"{epochs.key_prefix()}{config()['service']}/initialize")
    )
    if is_new and inputs["restore_from"] and config()["instance"] == "db-0":
        or_exit(restore_other_service)
        return
    # The first member pins the major version, so that a new host with a newer release cannot choose another one.
    own = (
        version_of(DATA)
        if has_data()
        else new_version(str(inputs["version"] or ""))
        if is_new and not inputs["restore_from"]
        else ""
    )
    pinned = shared_value("/major-version", own)
    if not pinned:
        raise Failure("Waiting for the member that has the data")
    version = own if has_data() else pinned
    or_exit(lambda: programs(version))
    if managed_parameters() is None:
        or_exit(lambda: private_server.check_parameters(version, server.initial))
    server.start(version, password)


def new_version(wanted: str) -> str:
    or_exit(lambda: programs(wanted))
    return run(programs(wanted) / "postgres", "--version").split()[2].partition(".")[0]


def or_exit(step: Callable[[], object]) -> None:
    """Ends the process after a failure that waiting does not fix, so that the deploy reports it."""
    try:
        step()
    except Failure as error:
        sys.exit(str(error))


def restore_other_service() -> None:
    inputs = config()["inputs"]
    origin = restoring.restore(epochs.RESTORED, inputs["restore_to"], inputs["restore_from"])
    write(epochs.RESTORED / archive.HISTORY, json.dumps({"stanzas": [archive.new_stanza()], "origin": origin}))
    shared = {**read_json(epochs.RESTORED / SHARED_CONFIG), "pause": False, "applied_archive": ""}
    write(epochs.RESTORED / SHARED_CONFIG, json.dumps(shared))
    epochs.RESTORED.rename(DATA)
    log(origin)


def is_primary() -> bool:
    try:
        return not sql("SELECT pg_is_in_recovery()")[0][0]
    except Failure:
        return False


def forget_archive() -> None:
    archiver.marks.clear()
    archiver.state.clear()


def maintain_primary() -> None:
    if not is_primary():
        return forget_archive()
    if is_full():
        members = ask_all()
        for standby in replicas_of(members)[-1:]:
            if not members[standby]["is_full"] and not members[standby]["is_paused"]:
                log(f"The disk is full, so {standby} takes over")
                # A clean shutdown needs space for a checkpoint. Patroni treats this like a crash, and fails over.
                run(programs(server.version) / "pg_ctl", "stop", "--mode=immediate", "-D", DATA)
                return
    # Patroni creates the slot again, but does not notice that max_slot_wal_keep_size has invalidated it.
    sql(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE wal_status = 'lost' AND slot_name ~ '^db_[0-9]+$'"
    )
    if read_json(DATA / SHARED_CONFIG).get("is_alone") and sql(
        "SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync' AND application_name ~ '^db-'"
    ):
        patroni("PATCH /config", {"is_alone": None, "synchronous_mode_strict": True})
    if archive.is_enabled():
        archiver.mark_if_due()


def verify_archive() -> None:
    if archive.is_enabled() and is_primary():
        archiver.verify()
        time.sleep(25)


def main() -> None:
    # A restarted member must catch up before it is ready again (see member.py).
    Path("/tmp/replicated").unlink(missing_ok=True)
    is_switching = epochs.of_data() != epochs.current()["id"]
    for unfinished in [ROOT / "trial", catch_up.FETCHED, *([] if is_switching else [epochs.RESTORED])]:
        shutil.rmtree(unfinished, ignore_errors=True)
    signal.signal(signal.SIGHUP, lambda *_: setattr(server, "needs_reload", True))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    member_api.serve(server)
    for chore in [(5, epochs.exchange), (5, maintain_primary), (5, verify_archive), (1, catch_up.fetch)]:
        threading.Thread(target=repeat, args=chore, daemon=True).start()
    try:
        repeat(2, supervise)
    finally:
        server.stop()


run_main(main)
