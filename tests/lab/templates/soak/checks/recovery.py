"""Compares the product's status with the clients' view, and runs the commands that "why" suggests."""
import re
import time

import client
from records import name_of, query, services, shell, violation

# After a fault, the status may lag behind by three health checks.
disagreement_seconds_max = 100
recovery_seconds_max = 300
advice_interval_seconds = 20


def ready_services():
    return {name_of(each["ref"]) for each in query("service list") or [] if each["phase"] == "ready"}


def follow_advice(service):
    """Runs the first suggested command that repairs something without giving up data."""
    text = shell(f"khutulun why {service}")
    found = re.search(r"khutulun (service (restart|start|rollback)|job run|host uncordon)( [-\w/]+)+", text)
    print(text)
    if found:
        print("#", found[0], shell(f"{found[0]} --timeout 2m"), sep="\n")


def await_move(site: str) -> None:
    """A service is ready while its data is copied for the first time, so only the plan shows the pending move."""
    deadline = time.monotonic() + recovery_seconds_max
    while time.monotonic() < deadline:
        plan = shell(f"khutulun service plan {services[site]} -o json 2> /dev/null")
        if '"instances":' in plan and '"moves":' not in plan:
            return
        print("waiting for the move")
        time.sleep(3)
    violation(f"The move of {site} does not end")


def recover(after_fault):
    start = advised = agreed = time.monotonic()
    while True:
        ready = ready_services()
        waiting = [each for each in ["front", *services.values()] if each not in ready]
        errors = [] if waiting else [f"{site}: {error}" for site in services for error in client.errors(site)]
        now = time.monotonic()
        if waiting:
            agreed = now
        elif not errors:
            return
        elif not after_fault or now - agreed > disagreement_seconds_max:
            return violation(f"All services are ready, but clients get errors: {errors}")
        if now - start > recovery_seconds_max:
            return violation(f"The suggested commands do not recover {waiting}")
        if now - advised > advice_interval_seconds:
            for each in waiting:
                follow_advice(each)
            advised = time.monotonic()
        time.sleep(2)
