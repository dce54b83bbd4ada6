#!/usr/bin/python3 -I
"""Reads and prepares a lab host for generated cases, without Khutulun.

  laws write PATH                writes standard input to a file
  laws pack PATH                 builds a .deb from its control text, or a .tar with one file, from standard input
  laws existing KIND NAME ROLE   starts a witness as an administrator's own unit or container
  laws overwrite                 makes each witness write new data
  laws observe SINCE             prints the records of witnesses, of jobs since a Unix time, and of scripts
  laws witnesses                 prints the records of witnesses
  laws lost SINCE                prints the requests that witnesses have lost since a Unix time
  laws resources                 prints what the host has of the service
  laws events SINCE              prints the starts and ends of builds, the stops of witnesses and the incomplete folders since a Unix time
  laws folders                   prints the built folders of this host, and on the first host also those in shared storage
  laws request SITE              prints a site's answer
  laws answers ADDRESS...        prints the answers of this host's front to an anonymous and to an admitted client
  laws load STOP_FILE SITE...    requests the sites until the file exists, and prints the lost requests
  laws reset                     removes what a correct purge leaves
"""

import glob
import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HOST = socket.gethostname()
HOSTS = ["h1", "h2", "h3"]
# The address in the generated allow lists, and the login "ann:secret".
ADMITTED = ["127.0.0.2", "Authorization: Basic YW5uOnNlY3JldA==\r\n"]
LOAD_SECONDS_MAX = 900
UNIT_FOLDERS = ["/etc/systemd/system", "/etc/containers/systemd"]
FOLDERS = [
    "/var/lib/khutulun/data",
    "/run/khutulun",
    "/run/khutulun/*",
    "/run/containers/networks/aardvark-dns",
    "/etc/systemd/system/*.wants",
    "/srv/law",
]


def shell(script, *arguments):
    argv = ["bash", "-ec", script, "laws", *arguments]
    return subprocess.run(argv, check=True, stdout=subprocess.PIPE, text=True).stdout


def write(path):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(sys.stdin.read())


def pack(path):
    text = sys.stdin.read()
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as root:
        if path.endswith(".tar"):
            Path(root, "text").write_text(text)
            shell('tar --mtime=@0 -C "$1" -cf "$2" text', root, path)
            return
        name, version = re.findall(r": (.*)", text)
        shell('chmod 755 "$1"; mkdir -p "$1/DEBIAN" "$1/usr/share/$2"', root, name)
        Path(root, "usr/share", name, "version").write_text(f"{version}\n")
        control = f"{text}Architecture: all\nMaintainer: Lab <lab@example.org>\nDescription: a version file\n"
        Path(root, "DEBIAN/control").write_text(control)
        shell('SOURCE_DATE_EPOCH=1 dpkg-deb -Znone --root-owner-group --build "$1" "$2"', root, path)


def existing(kind, name, role):
    if kind == "container":
        shell('podman start "$1" 2> /dev/null || podman run --detach --name "$1" localhost/witness:0 witness "$2" 0', name, role)
        return
    unit = f"[Service]\nExecStart=/usr/local/bin/witness {role} 0\n[Install]\nWantedBy=multi-user.target\n"
    Path("/etc/systemd/system", name).write_text(unit)
    shell('systemctl --quiet enable --now "$1"', name)


def witnesses():
    found = []
    for process in glob.glob("/proc/[0-9]*"):
        try:
            if Path(process, "comm").read_text() != "witness\n":
                continue
            for path in glob.glob(f"{process}/fd/*")[::-1]:
                if os.path.islink(path) and "law-record" in os.readlink(path):
                    units = re.findall(r"/(khutulun\.[^/]+\.service)", Path(process, "cgroup").read_text())
                    origin = {"host": HOST, "pid": int(process[6:])} | ({"unit": units[0]} if units else {})
                    found.append(json.loads(Path(path).read_text()) | origin)
        except (OSError, ValueError):
            pass  # The process has exited, or has not written its first record.
    return found


def overwrite():
    for record in witnesses():
        os.kill(record["pid"], signal.SIGUSR1)


def journal(kind, since):
    lines = shell('journalctl --quiet --output=short-unix --since="@$1" --grep="^LAW $2 " || :', since, kind)
    found = re.findall(rf"^([\d.]+) .*?: LAW {kind} (.*)$", lines, re.MULTILINE)
    return [(float(at) - float(since), json.loads(text)) for at, text in found]


def observe(since):
    folders = ["/var/lib/law-marks", "/run/law-marks", *(["/mnt/lab/marks"] if HOST == HOSTS[0] else [])]
    marks = []
    for path in [path for folder in folders for path in Path(folder).glob("*")]:
        try:
            marks.append({"host": HOST, "name": path.name, "text": path.read_text()})
        except FileNotFoundError:
            pass  # A script has just removed the mark.
    jobs = [record | {"host": HOST, "pid": 0} for _, record in journal("job", since)]
    return {"programs": witnesses(), "jobs": jobs, "marks": marks}


def lost(since):
    return [each | {"why": f"{each['why']}, after {after:.1f} s"} for after, each in journal("lost", since)]


def events(since):
    found = [each | {"atMs": after * 1000} for after, each in journal("event", since)]
    lines = shell('journalctl --quiet --output=short-unix --since="@$1" --grep="status=200/CHDIR" || :', since)
    for at, unit in re.findall(r"^([\d.]+) .*?: (khutulun\S*\.shop\.\S+): ", lines, re.MULTILINE):
        why = "systemd cannot enter the working directory"
        found.append({"kind": "incomplete", "role": unit, "why": why, "atMs": (float(at) - float(since)) * 1000})
    return [each | {"host": HOST} for each in found]


def folders():
    found = [{"host": HOST, "name": Path(path).name} for path in glob.glob("/var/lib/khutulun/data/builds.*/releases/*/")]
    stored = glob.glob("/mnt/lab/state/namespaces/*/service/shop/images/*/changes") if HOST == HOSTS[0] else []
    return found + [{"host": "shared storage", "name": Path(path).parent.name} for path in stored]


def resources():
    commands = {
        "loaded": "systemctl list-units --plain --no-legend 'khutulun.*' | cut -d ' ' -f 1",
        "container": "podman ps --all --format '{{.Names}}'",
        "image": "podman images --format '{{.Repository}}'",
        "network": "ls /etc/containers/networks 2> /dev/null | sed s/.json$//",
        "table": "nft list tables | cut -d ' ' -f 3",
        "mount": "findmnt --list --noheadings --output TARGET",
    }
    found = [{"kind": kind, "name": name} for kind, command in commands.items() for name in shell(command).split()]
    found += [{"kind": "file", "name": path} for folder in FOLDERS for path in glob.glob(f"{folder}/*")]
    found += [{"kind": "file", "name": path} for path in glob.glob("/etc/systemd/system/law-own-*.d")]
    for path in [path for folder in UNIT_FOLDERS for path in Path(folder).glob("*") if path.is_file()]:
        found.append({"kind": "unit", "name": path.name, "text": path.read_text()})
    return [each | {"host": HOST} for each in found if re.search(r"\.shop(\.|$)|srv.law|law-own.*\.d$", each["name"])]


def fetch(address, host, source="", header=""):
    """Returns the status and the body for NAME or NAME/PATH."""
    import ssl  # Loading this module takes longer than most commands.

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    name, _, path = address.partition("/")
    plain = socket.create_connection((host, 443), timeout=10, source_address=(source, 0))
    with context.wrap_socket(plain, server_hostname=name) as connection:
        connection.sendall(f"GET /{path} HTTP/1.0\r\nHost: {name}\r\n{header}\r\n".encode())
        head, _, body = connection.makefile("rb").read().decode().partition("\r\n\r\n")
    return int(head[9:12] or 0), body


def request(site, host=HOSTS[0]):
    try:
        status, body = fetch(site, host)
        return body if status == 200 else f"! {host}: status {status}"
    except OSError as error:
        return f"! {host}: {error!r}"


def answers(*addresses):
    found = {}
    try:
        for address in addresses:
            anonymous, body = fetch(address, "127.0.0.1")
            status, body = fetch(address, "127.0.0.1", *ADMITTED) if anonymous in (401, 403) else (anonymous, body)
            found[address] = {"status": anonymous, "body": body if status == 200 else ""}
    except OSError:
        return None
    return found


def load(stop_file, *sites):
    start, failures, count = time.monotonic(), [], 0
    while not os.path.exists(stop_file) and time.monotonic() < start + LOAD_SECONDS_MAX:
        count += 1
        for site in sites:
            why = request(site, HOSTS[count % len(HOSTS)])
            if why.startswith("!"):
                failures.append({"from": "client", "to": site, "why": f"{why}, after {time.monotonic() - start:.1f} s"})
        time.sleep(0.15)
    return failures


def reset():
    shell("""
        shopt -s nullglob
        for unit in /etc/systemd/system/law-*; do systemctl --quiet disable --now "${unit##*/}"; rm "$unit"; done
        podman rm --force --time=0 --filter name=law-own
        for folder in /usr/share/law-*; do dpkg --purge "${folder##*/}"; done
        rm -rf /var/lib/law-marks /run/law-marks /mnt/lab/marks /mnt/lab/backups/* /mnt/share/* /var/lib/khutulun/caches/borg
    """)


commands = [write, pack, existing, overwrite, observe, witnesses, lost, events, folders, resources, request, answers, load, reset]
command = {each.__name__: each for each in commands}.get("".join(sys.argv[1:2]))
if command is None:
    sys.exit(__doc__)
result = command(*sys.argv[2:])
if result is not None:
    print(json.dumps(result))
