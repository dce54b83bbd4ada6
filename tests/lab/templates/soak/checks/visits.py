"""The outside client's view after a change by an administrator."""

import http.client
import socket
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from typing import TypedDict

import client
import limit
from records import append, hosts, read, services, shops

timeout_seconds = 10
# Enough to reach every replica through one front.
requests_per_path = 3
udp_port = 5514


class Failure(TypedDict):
    service: str
    # The name or address to which the client has connected.
    address: str
    error: str


def try_site(site: str, path: str, front: str) -> Failure | None:
    for _ in range(requests_per_path):
        answer = client.request(site, path, front=front, timeout=timeout_seconds)
        if answer.startswith("error"):
            return {"service": services[site], "address": front, "error": f"{answer} ({path})"}
    return None


def try_extra(url: str) -> Failure | None:
    error = None
    if url.startswith("udp:"):
        if not any(moment > time.time() - 3 for moment in read("datagrams")):
            error = "no datagram is answered"
    else:
        try:
            urllib.request.urlopen(url, timeout=timeout_seconds).close()
        except (OSError, http.client.HTTPException) as failure:
            error = repr(failure)
    return {"service": "extra", "address": url, "error": error} if error else None


def find_failures(*urls: str) -> list[Failure]:
    """Requests every site through every front at once, with and without the database."""
    pages = [(site, "/") for site in services] + [(site, "/cgi-bin/rows") for site in shops]
    targets = [(site, path, front) for site, path in pages for front in [client.floating_address, *hosts]]
    with ThreadPoolExecutor(len(targets) + len(urls)) as pool:
        attempts = [pool.submit(try_site, *each) for each in targets] + [pool.submit(try_extra, url) for url in urls]
    return [failure for each in attempts if (failure := each.result())]


def visit(*urls: str) -> None:
    start = limit.changed_at()

    def visit_after(seconds: int) -> None:
        limit.sleep_until(start + seconds)
        append("visits", {"change": start, "seconds": seconds, "failures": find_failures(*urls)})

    with ThreadPoolExecutor(len(limit.visit_seconds)) as pool:
        list(pool.map(visit_after, limit.visit_seconds))


def describe(failures: list[Failure]) -> str:
    return "; ".join(f"{each['service']} at {each['address']}: {each['error']}" for each in failures)


def check_served() -> None:
    def find_problem() -> str | None:
        failures = find_failures()
        return f"the cluster was ready, but the client is not served: {describe(failures)}" if failures else None

    limit.expect(find_problem)


def send_datagrams(host: str) -> None:
    """Sends from one socket, which keeps the flow's conntrack entry alive, and records the time of each answer."""
    sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sender.settimeout(0.5)
    while True:
        sender.sendto(b"x", (host, udp_port))
        try:
            sender.recv(99)
        except TimeoutError:
            continue
        append("datagrams", time.time())
        time.sleep(0.5)
