"""The invariants that are checked after each operation, on the records of clients, journals and disks."""
import re
import time
from collections import defaultdict
from pathlib import Path

import client
from records import hosts, read, services, shops, state_listing, violation

# Two base images. For two built nodes of two shops: the current, the previous and a failed build, with four steps each.
images_max = 2 + 2 * 2 * 3 * 4
# The newest 20 generations of a document stay, and 20 more for rollbacks. An agent's restart prolongs the hour of the others.
generations_max = 40
generation_seconds_max = 3 * 3600
warm_up_operations = 10


def check_requests(operation):
    for site in set(services) - set(operation["downtime"]):
        lost = [each for each in read("requests") if each["site"] == site and each["error"] and each["start"] > operation["start"]]
        if lost:
            at = time.strftime("%T", time.localtime(lost[0]["start"]))
            violation(f"{site} lost {len(lost)} requests without a fault, first at {at}: {lost[0]['error']}")


def given_up(site, operations):
    """Yields the periods whose rows a restore has discarded: from the start of a backup to the end of the restore."""
    backup = None
    for operation, end in zip(operations, [each["start"] for each in operations[1:]] + [time.time()]):
        if site in operation["backup"]:
            backup = operation["start"]
        if site in operation["restore"] and operations.index(operation) not in read("cancelled"):
            yield backup, end


def check_rows(operations):
    written = [each for each in read("requests") if each["row"] and not each["error"]]
    for site in shops:
        answer = client.request(site, "/cgi-bin/rows")
        if answer.startswith("error"):
            violation(f"Cannot read the rows of {site}: {answer}")
            continue
        stored, periods = set(answer.split()[:-1]), list(given_up(site, operations))
        missing = [
            each["row"] for each in written
            if each["site"] == site and each["row"] not in stored
            and not any(start <= each["end"] and each["start"] <= end for start, end in periods)
        ]
        if missing:
            violation(f"{site} lost {len(missing)} acknowledged rows, from {missing[0]} to {missing[-1]}")
        if any(not row.startswith(site) for row in stored):
            violation(f"The database of {site} has rows of another namespace")


def check_untouched(operation, facts):
    named = tuple(f"khutulun.{services.get(site, site).replace('/', '.')}." for site in operation["changes"])
    for host in set(hosts) - set(operation["disturbs"]):
        before, after = (facts[host][at]["units"] for at in (-2, -1))
        for unit, invocation in before.items():
            if not unit.startswith(named) and after.get(unit) != invocation:
                violation(f"{unit} on {host} ({invocation}) was stopped or restarted, but the operation did not name it")


def check_migrations(facts):
    first = {}
    for at, *event in sorted(line for host in hosts for each in facts[host] for line in each["journal"]):
        first.setdefault(tuple(event), at)
    for (kind, site, release), at in first.items():
        # A full disk or a power cut can lose the migration's line.
        migrated = first.get(("migrated", site, release), float("inf") if "bad-migration" in release else 0)
        if kind == "started" and at < migrated:
            violation(f"Release {release} of {site} started before its migration had succeeded")


def check_uploads(facts):
    for host in hosts:
        now = facts[host][-1]["uploads"]
        for path, owners in now.items():
            if len(set(owners)) > 1:
                violation(f"Two namespaces write to {path} on {host}")
        for earlier in facts[host]:
            for path, owners in earlier["uploads"].items():
                if len(now.get(path, [])) < len(owners):
                    violation(f"{path} on {host} has lost data")
    if {owner for host in hosts for owners in facts[host][-1]["uploads"].values() for owner in owners} != set(shops):
        violation("The uploads of a shop are on no disk")


def state_files():
    """Returns the modification times of each document's generations, the directories, and the files that no history accounts for."""
    documents, folders, others = defaultdict(list), [], []
    for kind, modified, name in (line.split(" ", 2) for line in state_listing.read_text().splitlines()):
        path = Path(name)
        if kind == "d":
            folders.append(path)
        elif re.fullmatch(r"\.\d+", path.suffix):
            documents[path.with_suffix("")].append(float(modified))
        elif not re.search(r"/(image-[^/]+|chunks|template)/", name):
            others.append(path)
    return documents, folders, others


def check_growth(operations, facts):
    documents, folders, others = state_files()
    for path, times in documents.items():
        if any(max(times) - each > generation_seconds_max for each in sorted(times)[:-generations_max]):
            violation(f"The old generations of {path} are not pruned")
    for site in shops:
        service = Path(f"/namespaces/{site}/service/shop")
        requests = max(len(times) for path, times in documents.items() if path == service / "service")
        if sum(each.match(f"{service}/images/image-*") for each in folders) > 2 + 2 * requests:
            violation(f"{site} stores more images than its history can use")
    if len(operations) > warm_up_operations and len(others) > 1.5 * operations[warm_up_operations]["state_files"]:
        violation("The number of files in the state keeps growing")
    warm_kb = max(each["memory_kb"] for host in hosts for each in facts[host][:warm_up_operations])
    for host in hosts:
        if facts[host][-1]["images"] > images_max:
            violation(f"The number of images on {host} keeps growing")
        # The minimum ignores garbage that has not been collected yet.
        if min(each["memory_kb"] for each in facts[host][-5:]) > 1.5 * warm_kb:
            violation(f"The memory of the agent on {host} keeps growing")
    last = [facts[host][-1] for host in hosts]
    print(f"state files: {len(others)}, images: {[each['images'] for each in last]}, agents: {[each['memory_kb'] // 1024 for each in last]} MiB")


def check():
    operations, facts = read("operations"), {host: read(host) for host in hosts}
    if len(operations) > 1:
        check_untouched(operations[-1], facts)
        if max(each["end"] for each in read("requests")) < operations[-1]["start"]:
            violation("The client sent no request")
    check_requests(operations[-1])
    check_rows(operations)
    check_migrations(facts)
    check_uploads(facts)
    check_growth(operations, facts)
