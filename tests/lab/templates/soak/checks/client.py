"""The clients of the sites."""
import functools
import http.client
import socket
import ssl
import threading
import time

from records import append, folder, hosts, services, shops, violation

floating_address = "192.0.2.10"
requests_max = 1_000_000
cannot_connect = "error: cannot connect"


@functools.cache
def tls():
    return ssl.create_default_context(cafile=folder / "ca.pem")


def request(site, path="/", method="GET", front=floating_address, timeout=20):
    """Returns the body of the response, or a text that starts with "error"."""
    name = f"{site}.example.org"
    connection = http.client.HTTPConnection(name)
    prefix = cannot_connect
    try:
        connection.sock = tls().wrap_socket(socket.create_connection((front, 443), timeout), server_hostname=name)
        prefix = "error"
        connection.request(method, path)
        response = connection.getresponse()
        body = response.read().decode().strip()
    except (OSError, http.client.HTTPException) as error:
        return f"{prefix}: {error!r}"
    finally:
        connection.close()
    is_right = response.status == 200 and (body.startswith(site) if path == "/" else body.endswith("committed"))
    return body if is_right else f"error: {response.status} {body[:200]!r}"


def pages(site):
    """Returns the different answers of a site. Three requests to each front reach every replica."""
    return {request(site, front=front) for front in [floating_address, *hosts * 3]}


def errors(site):
    """Returns the reasons why a client cannot use a site now."""
    answers = pages(site) | ({request(site, "/cgi-bin/rows") for _ in hosts} if site in shops else set())
    return sorted(each for each in answers if each.startswith("error"))


def load(site):
    """Requests a site four times a second. For a shop, every sixth request inserts a row, and another tries the restricted path."""
    for count in range(requests_max):
        start = time.time()
        row = f"{site}-{count}" if site in shops and count % 6 == 0 else None
        answer = request(site, f"/cgi-bin/rows?{row}", "POST") if row else request(site)
        error = answer if answer.startswith("error") else None
        append("requests", {"site": site, "start": start, "end": time.time(), "row": row, "error": error})
        if site in shops and count % 6 == 3 and (folder / "restricted").exists() and "private" in request(site, "/admin/"):
            violation(f"{site} served its restricted path without a login")
        time.sleep(0.25)


def run():
    for site in services:
        threading.Thread(target=load, args=[site]).start()
