"""Reads a host's units, journal and disk, without asking Khutulun."""
import re
import socket
from pathlib import Path

from records import append, read, share, shell, state_listing, violation

# The state moves between directories of the share.
state = f"{share}/$(sed -n 's|^ *state: /mnt/state/||p' /etc/khutulun/agent.yaml)"

inventory_commands = {
    "unit file": "find /etc/systemd/system /run/systemd/system /run/systemd/transient -name 'khutulun*'",
    "unit": "systemctl list-units --all --plain --no-legend 'khutulun.*' | cut -d ' ' -f 1",
    "image": "podman images --all --format '{{.ID}} {{.Repository}}:{{.Tag}}'",
    "container": "podman ps --all --external --format '{{.Names}}'",
    "network": "podman network ls --format '{{.Name}}'",
    "volume": "podman volume ls -q",
    "link": "ls /sys/class/net",
    "address": "ip -4 -o address | awk '{ print $4 }'",
    "rule": r"nft -s list ruleset | grep -iE 'khutulun|dport [0-9]{5}|\b10\.[0-9]+\.'",
    "data": f"find /srv /var/lib/khutulun/data -path {share} -prune -o -type f -print 2> /dev/null | cut -d / -f 1-6 | uniq",
    "claim": f"find {state}/hosts/$(hostname) -path '*/claims/*' -type f ! -name '.*'; grep -hs example.org {state}/upkeep/sites/claims.yaml",
}


def record():
    if socket.gethostname() == "h1":
        state_listing.write_text(shell(f"find {state} -ignore_readdir_race -name '.glusterfs*' -prune -o -printf '%y %T@ /%P\\n'"))
    units = shell("systemctl show --state=running,reloading -p Id,InvocationID 'khutulun.*.service'")
    journal = shell("journalctl -q -o short-unix --cursor-file /root/cursor | grep -a ': soak: '")
    memory = shell("grep RssAnon /proc/$(systemctl show -P MainPID khutulun)/status")
    append(socket.gethostname(), {
        "units": dict(zip(re.findall(r"^Id=(.*)", units, re.M), re.findall(r"^InvocationID=(.*)", units, re.M))),
        "journal": [[float(line.split()[0]), *line.split()[-3:]] for line in journal.splitlines()],
        "uploads": {str(path): path.read_text().split() for path in Path("/srv").glob("*/uploads/owners")},
        "images": len(set(shell("podman images -aq").split())),
        "memory_kb": int(memory.split()[1]),
    })


def inventory():
    return [f"{kind} {line.strip()}" for kind, command in inventory_commands.items() for line in shell(command).splitlines()]


def record_inventory():
    append(f"{socket.gethostname()}-inventory", inventory())


def check_leftovers():
    host = socket.gethostname()
    left = sorted(set(inventory()) - set(read(f"{host}-inventory")[0]))
    if left:
        violation(f"Left on {host} after the purge: {left}")
