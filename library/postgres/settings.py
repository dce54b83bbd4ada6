"""Applies the inputs parameters, version and archive to the running members, and then idles.

If the program fails, Khutulun rolls the update back, which starts the program with the earlier inputs.
"""

import json
import signal
from pathlib import Path
from typing import Any

from common import (
    Failure,
    Json,
    ask_all,
    call,
    config,
    find_primary,
    log,
    primary_of,
    replicas_of,
    run_main,
    wait_until,
)

RESERVED = {
    "cluster_name",
    "config_file",
    "data_directory",
    "hba_file",
    "ident_file",
    "listen_addresses",
    "port",
    "synchronous_standby_names",
}
DEFAULTS = {"wal_keep_size": "1GB"}
START_SECONDS_MAX = 600
# A primary that crashes, or hangs in its shutdown, hands over. That loses nothing, because the standby is synchronous.
TIMEOUTS = {"primary_start_timeout": 0, "primary_stop_timeout": 60}


def patroni(member: str, request: str, body: object = None) -> Any:
    return call(member, "patroni", request=request, body=body)


def running() -> list[str]:
    return [name for name, each in ask_all().items() if "is_primary" in each]


def await_replica(member: str) -> None:
    def is_replicating() -> bool:
        # A server can stream before Patroni sees that it has started. Until then, Patroni applies no change to it.
        if patroni(member, "GET /patroni").get("state") != "running":
            return False
        replicas = call(find_primary(), "status").get("replicas", {})
        return member in replicas and any(each["is_sync"] for each in replicas.values())

    wait_until(is_replicating, START_SECONDS_MAX, f"{member} does not replicate after its restart")


def test(old: Json, new: Json) -> Json:
    """Tests the parameters on each host, and on a replica if they need a restart. Returns the values to expect."""
    expected: Json = {}
    for member in running():
        expected = call(member, "check_parameters", parameters=new)
    live = call(find_primary(), "settings")
    changed = [
        name for name in new if new[name] != old.get(name) and name in live and live[name][0] != expected.get(name)
    ]
    if any(live[name][1] == "postmaster" for name in changed):
        [replica, *_] = wait_until(
            lambda: replicas_of(ask_all()), 120, "The input parameters needs a restart, but no replica runs"
        )
        log(f"Trying the parameters on {replica}")
        try:
            call(replica, "try_parameters", parameters=new)
        finally:
            await_replica(replica)
    return expected


def store(old: Json, new: Json) -> None:
    parameters = {**{name: DEFAULTS.get(name) for name in old}, **new}
    patch = {
        "postgresql": {"parameters": parameters},
        "managed_parameters": json.dumps(new),
        "applied_parameters": None,
    }
    patroni(find_primary(), "PATCH /config", patch)
    wait_until(
        lambda: all(each["parameters"] == new for each in ask_all().values() if "is_primary" in each),
        120,
        "A member does not load the parameters",
    )


def is_pending(member: str) -> bool:
    return bool(patroni(member, "GET /patroni").get("pending_restart"))


def needs_restart(replica: str, expected: Json) -> bool:
    """Also compares the values, because Patroni does not flag a change that arrived while the server was starting."""
    live = call(replica, "settings")
    return is_pending(replica) or any(
        live[name][1] == "postmaster" and live[name][0] != expected[name] for name in expected.keys() & live.keys()
    )


def restart_replicas(expected: Json) -> None:
    for member in replicas_of(ask_all()):
        if needs_restart(member, expected):
            log(f"Restarting {member}")
            patroni(member, "POST /restart", {"timeout": START_SECONDS_MAX})
            await_replica(member)


def restart_all(expected: Json) -> None:
    restart_replicas(expected)
    primary, replicas = find_primary(), replicas_of(ask_all())
    if not is_pending(primary):
        return
    if replicas and not needs_restart(replicas[-1], expected):
        log(f"Switching over from {primary} to {replicas[-1]}")
        wait_until(
            lambda: find_primary() != primary or patroni(primary, "POST /switchover", {"leader": primary}),
            60,
            "Cannot switch over",
        )
        await_replica(primary)
    else:
        # A replica can lower a limit such as max_connections only after the primary has.
        log(f"Restarting {primary}")
        patroni(primary, "POST /restart", {"timeout": START_SECONDS_MAX})
        for member in replicas:
            await_replica(member)
    restart_replicas(expected)


def is_in_effect(expected: Json) -> bool:
    live = call(find_primary(), "settings")
    for name in expected.keys() & live.keys():
        if live[name][0] != expected[name]:
            raise Failure(f"{name} is {live[name][0]} instead of {expected[name]}")
    return True


def check_archive() -> None:
    log(f"The archive has backup {call(find_primary(), 'back_up', only_first=True)}")
    for member in running():
        try:
            call(member, "choose", to="latest")
        except Failure as error:
            raise Failure(f"All members must share the archive, but {member} cannot use it: {error}") from None


def are_updated(archive_inputs: Json) -> bool:
    """Whether the rolling update has reached all members. Those of an earlier template replicate, but do not answer."""
    members = ask_all()
    primary = members.get(primary_of(members) or "")
    if not primary or primary["replicas"].keys() - members.keys():
        return False
    return all(each.get("archive_inputs") == archive_inputs for each in members.values() if "is_primary" in each)


def main() -> None:
    inputs = config()["inputs"]
    new = inputs["parameters"]
    if reserved := new.keys() & (RESERVED | ({"archive_mode", "archive_command"} if inputs["archive"] else set())):
        raise Failure(f"The template controls {', '.join(sorted(reserved))}. Remove that from the input parameters")
    if unknown := inputs["grants"].keys() - inputs["databases"].keys() - inputs["logins"].keys():
        raise Failure(
            f"The input grants names {', '.join(sorted(unknown))}, but the inputs databases and logins do not"
        )
    archive_inputs = {
        name: inputs[name]
        for name in ["archive", "archive_group", "archive_options", "archive_secrets"]
        if inputs["archive"]
    }
    wait_until(lambda: are_updated(archive_inputs), 300, "There is no primary, or a member lacks the update")
    primary = find_primary()
    version = call(primary, "status")["version"]
    if inputs["version"] not in [0, int(version)]:
        raise Failure(
            f"The data belongs to PostgreSQL {version}. A major upgrade needs a new service: see deploy/postgres.md in the manual"
        )
    shared = patroni(primary, "GET /config")
    if missing := {name: value for name, value in TIMEOUTS.items() if name not in shared}:
        patroni(primary, "PATCH /config", missing)
    if shared.get("applied_parameters") != json.dumps(new):
        old = json.loads(shared.get("managed_parameters", "{}"))
        expected = test(old, new)
        store(old, new)
        restart_all(expected)
        wait_until(lambda: is_in_effect(expected), 20, "Patroni does not accept the input parameters")
        patroni(find_primary(), "PATCH /config", {"applied_parameters": json.dumps(new)})
    # Only a change is tested, so that an outage of the archive does not block other updates.
    archive = json.dumps(archive_inputs)
    if shared.get("applied_archive") != archive:
        if inputs["archive"]:
            check_archive()
        patroni(find_primary(), "PATCH /config", {"applied_archive": archive})
    Path("/tmp/done").touch()
    signal.pause()


run_main(main)
