#!/usr/bin/env python3
"""The checks of the soak test.

  soak begin [KEY=A,B…]     starts an operation. Keys: the sites that it "changes", those that may have "downtime", those
                            that get a "backup" or a "restore", and the hosts that it "disturbs"
  soak client               sends requests and writes rows, until it is stopped
  soak serves SITE PATTERN  checks now that all fronts and replicas serve one page, which has a word that matches
  soak unchanged SITE       checks now that the site serves the same release as at the start of the operation
  soak refuses SITE STATUS  checks now that all fronts answer with this status for the restricted path
  soak succeeds COMMAND…    runs a command that must succeed
  soak fails COMMAND…       runs a command that must exit with 1
  soak interrupt N COMMAND… presses Ctrl-C after N seconds, and waits until the agent has handled a request that is in progress
  soak await-move SITE      waits until the agents have finished or cancelled a move whose command was interrupted
  soak recover [--fault]    waits until all services are ready, and compares that status with the clients' view
  soak record               records the units, journal and disk of this host
  soak check                checks the invariants
  soak inventory            records the resources of this host
  soak leftovers            checks that this host has no other resources
  soak verdict              fails if a check has failed

For changes by an administrator:

  soak changed              starts the limit of 30 s
  soak visit [URL]          requests all sites, and the URL, when the limit has passed
  soak judge HOST           checks that the status at those times explains each failed request, and names the host
  soak await-ready          checks that the cluster becomes ready without a command
  soak served               checks that all sites work within the limit
  soak send-datagrams HOST  is a steady UDP client
  soak serve-names ADDRESS  is a name server
  soak route-subnet COMMAND…  routes the subnet that the command prints into a VPN
  soak avoids-route COMMAND…  checks that the command prints another subnet within the limit
  soak spreads              checks that the replicas of "extra" run on several hosts, or that "why" suggests a move
  soak handles-tmp          checks that the front has a private /tmp again, or that "why" names the directory
  soak reports-read-only HOST PATH [SERVICE]  checks that a cause names the host and the path, and degrades the service
  soak avoids-host HOST     checks that "extra" has no instance on the host
  soak ends-checks          checks that a slow health check leaves no processes
  soak record-timer         records the next run of the timer of "extra"
  soak shows-timer          checks that "job list" shows that time
  soak save-data            stops all programs, and archives this host's data
  soak restore-data         restores the archives
"""
import re
import subprocess
import sys
import time

import change_checks
import client
import host_facts
import invariants
import limit
import name_server
import recovery
import saved_data
import status
import visits
from records import append, hosts, read, services, shell, violation


def begin(*arguments):
    lists = {key: [] for key in ["changes", "downtime", "backup", "restore", "disturbs"]}
    for key, values in (each.split("=") for each in arguments):
        lists[key] += values.split(",")
    pages = {site: client.request(site) for site in services} if read("operations") else {}
    append("operations", {**lists, "start": time.time(), "pages": pages, "state_files": len(invariants.state_files()[2])})
    print(time.strftime("%T"))


def serves(site, pattern):
    pages = sorted(client.pages(site))
    if len(pages) > 1 or not any(re.fullmatch(pattern, word) for word in pages[0].split()):
        violation(f"{site} should serve {pattern}, but serves {pages}")


def refuses(site, status):
    answers = {client.request(site, "/admin/", front=front) for front in hosts}
    if not all(each.startswith(f"error: {status}") for each in answers):
        violation(f"{site} should refuse its restricted path with {status}, but answers {answers}")


def exits_with(expected, command):
    code = subprocess.run(command).returncode
    if code != expected:
        violation(f"Exit code {code} from: {' '.join(command)}")


def interrupt(seconds, *command):
    start = time.time()
    result = subprocess.run(["timeout", "-s", "INT", seconds, *command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    print(result.stdout)
    if "BASE_INTERNAL" in result.stdout:
        violation(f"Ctrl-C causes an internal error in: {' '.join(command)}")
    if "Nothing was restored" in result.stdout:
        append("cancelled", len(read("operations")) - 1)
    for _ in range(60 if "CLI_INTERRUPTED" in result.stdout else 0):
        if shell(f"journalctl -q -u khutulun --since @{start:.6f} | grep 'Audit.*outcome=done'"):
            return
        time.sleep(1)


def verdict():
    found = [f"Operation {each['operation']}: {each['text']}" for each in read("violations")]
    sys.exit("\n".join(found) or None)


{
    "begin": begin,
    "client": client.run,
    "serves": serves,
    "refuses": refuses,
    "unchanged": lambda site: serves(site, re.escape(read("operations")[-1]["pages"][site].split()[1])),
    "succeeds": lambda *command: exits_with(0, command),
    "fails": lambda *command: exits_with(1, command),
    "interrupt": interrupt,
    "await-move": recovery.await_move,
    "recover": lambda *flags: recovery.recover("--fault" in flags),
    "record": host_facts.record,
    "check": invariants.check,
    "inventory": host_facts.record_inventory,
    "leftovers": host_facts.check_leftovers,
    "verdict": verdict,
    "changed": limit.mark,
    "visit": visits.visit,
    "judge": status.judge,
    "await-ready": status.await_ready,
    "served": visits.check_served,
    "send-datagrams": visits.send_datagrams,
    "serve-names": name_server.serve,
    "route-subnet": change_checks.route_subnet,
    "avoids-route": change_checks.avoids_route,
    "spreads": change_checks.spreads,
    "handles-tmp": change_checks.handles_tmp,
    "reports-read-only": change_checks.reports_read_only,
    "avoids-host": change_checks.avoids_host,
    "ends-checks": change_checks.ends_checks,
    "record-timer": change_checks.record_timer,
    "shows-timer": change_checks.shows_timer,
    "save-data": saved_data.save,
    "restore-data": saved_data.restore,
}[sys.argv[1]](*sys.argv[2:])
