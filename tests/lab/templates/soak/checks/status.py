"""Compares the status with the outside client's view after a change by an administrator."""

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

import client
import limit
import recovery
import visits
from records import name_of, query, read, violation

visit_seconds_max = 120
ready_seconds_max = 180


@dataclass(frozen=True)
class Status:
    is_ready: bool
    # The phase of each service in "service list".
    phases: dict[str, str]
    down_hosts: list[str]
    # The reasons why the cluster or a service is not ready.
    reasons: list[str]


def describe_cause(cause: dict[str, Any]) -> str:
    hosts = sorted({each["host"] for each in [cause, *cause["failed"]] if "host" in each})
    return f"{cause['title']}: {cause['reason']} {hosts}"


def read_status() -> Status | None:
    with ThreadPoolExecutor() as pool:
        listed, cluster = pool.map(query, ["service list", "cluster status"])
    if listed is None or cluster is None:
        return None
    down_hosts = [each["name"] for each in cluster["hosts"] if each["liveness"] != "alive"]
    return Status(
        is_ready=cluster["phase"] == "ready",
        phases={name_of(each["ref"]): each["phase"] for each in listed},
        down_hosts=down_hosts,
        reasons=[
            *(f"{host} is not alive" for host in down_hosts),
            *(describe_cause(each) for each in cluster["causes"] if not each.get("isWarning")),
            *sorted({each["why"] for each in listed if "why" in each}),
        ],
    )


def explains(status: Status, host: str, failure: visits.Failure) -> bool:
    """The status must name the changed host, and the service that the client cannot use must not be ready."""
    if status.is_ready or not any(re.search(rf"\b{host}\b", each) for each in status.reasons):
        return False
    if failure["address"] in status.down_hosts:
        return True
    suspects = [failure["service"], *(["front"] if failure["error"].startswith(client.cannot_connect) else [])]
    return any(status.phases.get(each, "ready") != "ready" for each in suspects)


def print_first_report(start: float) -> None:
    while (elapsed := time.time() - start) < limit.limit_seconds - 5:
        if any(each["phase"] != "ready" for each in query("service list") or []):
            print(f"a service is not ready after {elapsed:.0f} s")
            return
        time.sleep(3)


def await_visit(start: float, seconds: int) -> list[visits.Failure]:
    while time.time() < start + visit_seconds_max:
        for each in read("visits"):
            if (each["change"], each["seconds"]) == (start, seconds):
                return list(each["failures"])
        time.sleep(0.5)
    raise TimeoutError("The client has not recorded its visit")


def judge(host: str) -> None:
    start = limit.changed_at()

    def read_after(seconds: int) -> Status | None:
        limit.sleep_until(start + seconds)
        return read_status()

    with ThreadPoolExecutor(len(limit.visit_seconds)) as pool:
        statuses = pool.map(read_after, limit.visit_seconds)
        print_first_report(start)
    for seconds, status in zip(limit.visit_seconds, statuses, strict=True):
        failures = await_visit(start, seconds)
        print(f"after {seconds} s: {len(failures)} requests fail; {status}")
        if status is None:
            violation(f"{seconds} s after the change of {host}, the status cannot be read")
        elif unexplained := [each for each in failures if not explains(status, host, each)]:
            violation(
                f"{seconds} s after the change of {host}, the status does not explain why the client is not served: "
                f"{visits.describe(unexplained)}. {status}"
            )


def await_ready() -> None:
    """The cluster must become ready without a command. Otherwise the suggested commands let the run continue."""
    start = time.monotonic()
    while (cluster := query("cluster status") or {}).get("phase") != "ready":
        if time.monotonic() - start > ready_seconds_max:
            details = json.dumps([cluster.get("notes"), cluster.get("causes")])
            violation(f"The cluster does not become ready after the change was undone: {details}")
            recovery.recover(after_fault=True)
            return
        time.sleep(2)
    print(f"ready after {time.monotonic() - start:.0f} s")
