"""The files that the soak test's hosts share, and the names of its services."""
import json
import subprocess
from pathlib import Path
from typing import Any

folder = Path("/mnt/lab/soak")
# Reading a brick, or the directory behind bindfs, leaves the caches of the agent's mount alone.
share = Path("/srv/gluster/state" if Path("/srv/gluster").exists() else "/mnt/lab/state")
# The client's host cannot mount the state, so h1 lists the files.
state_listing = Path("/mnt/lab/soak/state-listing")
hosts = ["h1", "h2", "h3"]
services = {"prod": "prod/shop", "staging": "staging/shop", "api": "team/api"}
shops = ["prod", "staging"]


def append(name, record):
    with open(folder / f"{name}.jsonl", "a") as file:
        file.write(json.dumps(record) + "\n")


def read(name):
    path = folder / f"{name}.jsonl"
    # Another host may be writing the last line.
    return [json.loads(line) for line in path.read_text().split("\n")[:-1]] if path.exists() else []


def violation(text):
    """Records a broken invariant, once. The command "verdict" fails if there is any."""
    if all(each["text"] != text for each in read("violations")):
        append("violations", {"operation": len(read("operations")) - 1, "text": text})
        print("violation:", text)


def shell(command):
    result = subprocess.run(["bash", "-c", command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return result.stdout


def query(command: str) -> Any:
    """Returns the JSON output of a Khutulun command, or None if the command has printed none."""
    return json.loads(shell(f"khutulun {command} -o json 2> /dev/null") or "null")


def name_of(ref: dict[str, str]) -> str:
    return f"{ref['namespace']}/{ref['service']}".removeprefix("default/")
