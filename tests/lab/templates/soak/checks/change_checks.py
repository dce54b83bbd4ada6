"""The checks of the changes by an administrator whose effect no client of a site can see."""

import ipaddress
import json
import re
import socket
import subprocess
import time
from datetime import datetime
from pathlib import Path

import limit
from records import append, name_of, query, read, shell, violation

# The current check, and one that is being killed.
slow_checks_max = 2


def subnet_in(command: tuple[str, ...]) -> ipaddress.IPv4Network:
    output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    found = re.search(r"subnet\W+(\d+(\.\d+){3}/\d+)", output)
    if found is None:
        raise ValueError(f"There is no subnet in {output}")
    return ipaddress.IPv4Network(found[1])


def route_subnet(*command: str) -> None:
    """Routes both halves of the subnet that a command prints, so that the routes outrank a bridge's route."""
    subnet = subnet_in(command)
    append("routes", str(subnet))
    for half in subnet.subnets():
        subprocess.run(["ip", "route", "replace", str(half), "dev", "vpn0"], check=True)
    print(subnet)


def avoids_route(*command: str) -> None:
    routed = ipaddress.IPv4Network(read("routes")[-1])
    limit.expect(lambda: f"a new network gets the VPN's {routed}" if subnet_in(command).overlaps(routed) else None)


def spreads() -> None:
    def find_problem() -> str | None:
        hosts = {each["host"] for each in query("instance list extra") if each["state"] == "ready"}
        why = shell("khutulun why extra")
        is_handled = len(hosts) > 1 or "khutulun service move" in why
        return None if is_handled else f"the restarted replicas share {hosts} without a warning: {why}"

    limit.expect(find_problem)


def handles_tmp() -> None:
    def find_problem() -> str | None:
        for instance in query("instance list front"):
            if instance["host"] != socket.gethostname() or not instance.get("runs"):
                continue
            mounts = shell(f"cat /proc/$(systemctl show -P MainPID khutulun.front.{instance['id']})/mountinfo")
            why = shell(f"khutulun why front/{instance['id']}")
            if "//deleted /tmp " in mounts and "private /tmp" not in why:
                return f"the front has not been restarted, and no message names its /tmp: {why}"
        return None

    limit.expect(find_problem)


def reports_read_only(host: str, path: str, service: str | None = None) -> None:
    def find_problem() -> str | None:
        causes = (query("cluster status") or {}).get("causes", [])
        if not any(each.get("host") == host and path in each["title"] and each.get("fix") for each in causes):
            return f"no cause names {path} on {host}: {causes}"
        phases = {name_of(each["ref"]): each["phase"] for each in query("service list") or []}
        return f"{service} is not degraded: {phases}" if service and phases.get(service) != "degraded" else None

    limit.expect(find_problem)


def avoids_host(host: str) -> None:
    if any(each["host"] == host for each in query("instance list extra")):
        violation(f"A new instance was placed on {host}, whose folder is read-only")


def count_slow_checks() -> int:
    return len(shell("pgrep -xf 'sleep 654'").split())


def ends_checks() -> None:
    counts = []
    for _ in range(limit.limit_seconds):
        counts.append(count_slow_checks())
        time.sleep(1)
    print(counts)
    if not 0 < max(counts) <= slow_checks_max:
        violation(f"A health check that times out has up to {max(counts)} child processes")


def record_timer() -> None:
    """Records when systemd will run the job, as soon as systemd has adopted the time zone."""
    command = "systemctl list-timers -o json 'khutulun.extra.*.timer'"

    def find_problem() -> str | None:
        append("timers", json.loads(shell(command))[0]["next"] // 1_000_000)
        due = datetime.fromtimestamp(read("timers")[-1])
        return (
            None
            if (due.hour, due.minute) == (12, 0)
            else f"the timer is due at {due} in {Path('/etc/localtime').resolve()}"
        )

    limit.expect(find_problem)


def shows_timer() -> None:
    due = read("timers")[-1]

    def find_problem() -> str | None:
        shown = query("job list extra")[0]["next"]
        seconds = datetime.fromisoformat(shown).timestamp() - due
        return f"the job's next run is shown as {shown}, {seconds:.0f} s after its timer" if seconds else None

    limit.expect(find_problem)
