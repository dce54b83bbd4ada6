"""Carries a host's data across its reinstallation."""

import socket
import subprocess

from records import append, folder, name_of, query, read, violation


def save() -> None:
    """Stops the agent and all programs, and archives each directory that is in use on this host."""
    local = [
        each
        for each in query("data list")
        if each["host"] == socket.gethostname() and each["state"] in ("used", "rest")
    ]
    for units in ["khutulun", "khutulun.*.service"]:
        subprocess.run(["systemctl", "stop", units], check=True)
    saved = [[name_of(each["ref"]), each["directory"], f"{folder}/data-{at}.tar"] for at, each in enumerate(local)]
    for each, (*_, archive) in zip(local, saved, strict=True):
        subprocess.run(["tar", "--numeric-owner", "-C", each["path"], "-cf", archive, "."], check=True)
    append("saved", saved)
    print(saved)


def restore() -> None:
    for service, directory, archive in read("saved")[-1]:
        command = ["khutulun", "data", "restore", service, directory, "--from", archive, "--confirm"]
        if code := subprocess.run(command).returncode:
            violation(f"Exit code {code} from: {' '.join(command)}")
