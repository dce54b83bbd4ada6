"""Runs settings.py of library/postgres against three simulated members, and prints each member's max_connections.

As in Patroni 4.0.7 (ConfigHandler.reload_config), a change that arrives while a server starts sets no pending_restart.
The argument names a member that is starting when the change arrives, apart from the one that tried the parameters.
"""

import json
import sys
import time

import common

members = {f"db-{n}": {"value": "100", "pending": False, "starting": 0} for n in range(3)}
cluster = {"primary": "db-0", "parameters": {}}
restarts = []


def status(name):
    replicas = {other: {"is_sync": True} for other in members if other != name}
    is_primary = name == cluster["primary"]
    return {"epoch": "", "is_primary": is_primary, "parameters": cluster["parameters"], "replicas": replicas}


def restart(name):
    restarts.append(name)
    members[name].update(value=cluster["parameters"]["max_connections"], pending=False)


def call(name, action, request=None, body=None, parameters=None):
    member = members[name]
    match request or action:
        case "status":
            return status(name)
        case "settings":
            return {"max_connections": [member["value"], "postmaster"]}
        case "check_parameters":
            return parameters
        case "try_parameters":
            member["starting"] = 2
        case "GET /patroni":
            return {"state": "starting" if member["starting"] else "running", "pending_restart": member["pending"]}
        case "PATCH /config":
            cluster["parameters"] = json.loads(body["managed_parameters"])
            for other, each in members.items():
                each["pending"] = not each["starting"] and other not in sys.argv[1:]
        case "POST /restart":
            restart(name)
        case "POST /switchover":
            cluster["primary"] = "db-2"
            restart(name)
        case unknown:
            raise NotImplementedError(unknown)


def sleep(_seconds):
    for member in members.values():
        member["starting"] = max(0, member["starting"] - 1)


def run(main):
    settings, new = main.__globals__, {"max_connections": "200"}
    expected = settings["test"]({}, new)
    settings["store"]({}, new)
    unflagged = [name for name, each in members.items() if not each["pending"]]
    settings["restart_all"](expected)
    values = [each["value"] for each in members.values()]
    print(json.dumps({"unflagged": unflagged, "restarts": restarts, "values": values}))


time.sleep = sleep
common.call = call
common.ask_all = lambda: {name: status(name) for name in members}
common.log = lambda _message: None
common.run_main = run
__import__("settings")
