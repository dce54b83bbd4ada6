#!/usr/bin/env python3
"""The template's workflows and jobs. The variable ACTION selects one. The members do the work."""

import os
from pathlib import Path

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
    utc,
    wait_until,
)

COPY_SECONDS_MAX = 24 * 3600
# Each run has its own folder, which stays the same if the script is interrupted and repeated.
REQUEST = Path.cwd().parent.name


def say(name: str, text: str) -> None:
    log(text)
    with open(os.environ.get("KHUTULUN_OUTPUTS", os.devnull), "a") as outputs:
        print(f"{name}={text}", file=outputs)


def require_confirmation(effect: str) -> None:
    if os.environ["CONFIRM"] != "true":
        raise Failure(f"{effect}\nNothing was changed. To continue, repeat the command with -i confirm=true")


def with_data(members: dict[str, Json]) -> list[str]:
    newest = max((each["epoch"] for each in members.values()), default="")
    names = [name for name, each in members.items() if each["version"] and each["epoch"] == newest]
    if not names:
        raise Failure("No member with data answers. Start one, or deploy a new service with the input restore_from")
    return names


def await_primary(epoch: str, *, needs_standby: bool) -> Json:
    def serving() -> Json | None:
        members = ask_all()
        primary = members.get(primary_of(members) or "")
        return primary if primary and primary["epoch"] >= epoch else None

    def is_replicated() -> bool:
        return any(
            each["is_sync"]
            for each in wait_until(serving, 600, "The new primary does not run. See its log")["replicas"].values()
        )

    primary: Json = wait_until(serving, 600, "The new primary does not start. See its log")
    if primary["epoch"] != epoch:
        raise Failure("Another restore has replaced this one")
    if needs_standby and not primary["is_alone"]:
        wait_until(is_replicated, COPY_SECONDS_MAX, "No replica has copied the data, so commits wait")
    return primary


def restore() -> None:
    members, to = ask_all(), os.environ["TO"]
    seed = with_data(members)[0]
    backup = call(seed, "choose", to=to)
    if len(members) < 2 and not members[seed]["is_alone"]:
        raise Failure(f"Only {seed} answers. Start another member, or run the workflow recover first")
    for each in members:
        call(each, "require_space", size=backup["bytes"])
    require_confirmation(
        f"This returns all databases and roles to {to}, from {backup['name']}. The present data is set aside."
    )
    if primary := primary_of(members):
        try:
            call(primary, "flush")
        except Failure:
            # A damaged primary must not prevent its own repair. A restore to a time fails by itself if WAL is missing.
            if to == "latest":
                raise
    say("result", await_primary(call(seed, "restore", request=REQUEST, to=to), needs_standby=True)["origin"])
    say("kept", "Each member keeps its earlier data until you run the workflow discard")
    say("migrations", "Later migrations are undone too. Roll their applications back, or run their jobs again")
    back_up_new_data()


def recover() -> None:
    members = ask_all()
    survivor, *others = with_data(members)
    if others:
        raise Failure(
            f"{' and '.join([survivor, *others])} are running, which is enough. Use recover only if one member remains"
        )
    if call(survivor, "was_synchronous"):
        risk = f"{survivor} had every acknowledged commit when it lost contact. It lacks commits only if the others ran on without it."
    else:
        risk = f"{survivor} may lack acknowledged commits, because it is not known to have been the primary or the synchronous standby."
    if not members[survivor].get("is_primary") and members[survivor].get("last_commit"):
        risk += f" Its last commit is from {utc(members[survivor]['last_commit'])}."
    require_confirmation(
        f"This makes {survivor} the primary, and the other members set their data aside if they return.\n{risk}"
    )
    await_primary(call(survivor, "recover", request=REQUEST), needs_standby=False)
    say("result", f"{survivor} is the primary, and has the only copy until you start or replace another host")
    say("warning", risk)
    back_up_new_data()


def back_up_new_data() -> None:
    if config()["inputs"]["archive"]:
        try:
            say("backup", f"Made backup {call(find_primary(), 'back_up', only_first=True)}")
        except Failure as error:
            say("backup", f"The first backup of the new data failed, and is retried: {error}")


def discard() -> None:
    members = ask_all()
    names = [name for name, each in members.items() if each["has_replaced"]]
    if names:
        if not primary_of(members):
            raise Failure("There is no primary, so the earlier data may still be needed")
        require_confirmation(f"This deletes the data from before a restore or a recovery on {', '.join(names)}.")
    for each in names:
        call(each, "discard")
    say("result", f"Deleted the earlier data of {', '.join(names)}" if names else "No running member has earlier data")


def backup() -> None:
    log(f"Made backup {call(find_primary(), 'back_up')}")


def trial() -> None:
    primary = find_primary()
    call(primary, "flush")
    log(call([*replicas_of(ask_all()), primary][0], "trial"))


def origin() -> None:
    log(call(find_primary(), "status")["origin"] or "The service already had data, so restore_from has no effect")


run_main({each.__name__: each for each in [restore, recover, discard, backup, trial, origin]}[os.environ["ACTION"]])
