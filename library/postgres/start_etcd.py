"""Starts an etcd member, after registering a replaced or moved member with the other members.

Usage: start_etcd.py CONFIG [reload]

A recovery starts a new cluster (see epochs.py). The names of its members end in its generation, as in etcd-0.1.
"""

import base64
import json
import os
import shutil
import ssl
import sys
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from common import Json, read_json, write

MEMBERS = 3
TIMEOUT_SECONDS = 5
RETRY_SECONDS = 1

data = Path(os.environ["DATA_DIR"], "etcd")
# The peer URL under which the cluster knows this member. It changes if the data moves to another host.
registered_url = Path(os.environ["DATA_DIR"], "etcd-peer-url")
process_file = data.with_name("etcd-process.json")


class NotYet(Exception):
    """The member cannot start until the other members or the configuration change."""


def request(config: Json, url: str, body: Json | None = None) -> Any:
    context = ssl.create_default_context(cafile=config["tls"]["authority"])
    context.load_cert_chain(config["tls"]["certificate"])
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    with opener.open(url, json.dumps(body).encode() if body else None, TIMEOUT_SECONDS) as response:
        return json.load(response)


def ask_others(config: Json) -> tuple[dict[int, tuple[str, list[Json]]], list[object]]:
    """Returns the client URL and the member list of a running member of each generation, and the errors of the rest."""
    clusters, errors = {}, []
    for name, urls in config["members"].items():
        if name == config["name"]:
            continue
        try:
            # Unlike the client port, the peer port also answers without a quorum.
            members = request(config, urls["peer"] + "/members")
            generation = max((int(each.get("name", "").partition(".")[2] or 0) for each in members), default=0)
            clusters[generation] = urls["client"], members
        except OSError as error:
            errors.append(getattr(error, "reason", error))
    return clusters, errors


def member_name(instance: str) -> str:
    generation = read_json(process_file).get("generation")
    return f"{instance}.{generation}" if generation else instance


def register(config: Json) -> tuple[str, dict[str, str]]:
    """Makes the cluster expect this member. Returns etcd's initial cluster state, and the peer URLs by member name."""
    clusters, errors = ask_others(config)
    epoch, seed = read_json(data.with_name("epoch.json")), read_json(data.with_name("seed.json"))
    own_generation = read_json(process_file).get("generation", 0)
    generation = max(own_generation, epoch.get("etcd", 0), *clusters)
    if generation > own_generation:
        if data.exists():
            shutil.rmtree(data)
        write(process_file, json.dumps({"generation": generation}))
    name = member_name(config["name"])
    planned = {member_name(each): urls["peer"] for each, urls in config["members"].items()}
    if name not in planned:
        raise NotYet("the member's ports are not known")
    url = planned[name]
    has_data = any(data.glob("member/wal/*.wal"))
    if has_data and registered_url.read_text() == url:
        return "existing", planned
    cluster = clusters.get(generation)
    if cluster is None and not has_data and seed.get("is_recovery") and seed["id"] == epoch.get("id"):
        return "new", {name: url}
    if len(planned) < MEMBERS:
        raise NotYet("the ports of the other members are not known")
    if cluster is None:
        if generation or config["has_run"] or not all(isinstance(each, ConnectionRefusedError) for each in errors):
            raise NotYet(f"no other member answers: {errors}")
        if has_data:
            raise NotYet("no other member runs")
        return "new", planned
    client, members = cluster

    def change(action: str, body: Json) -> None:
        print(f"etcd member {action}: {body}", flush=True)
        request(config, f"{client}/v3/cluster/member/{action}", body)

    # A member has no name between `member add` and its first start.
    own = next((each for each in members if each.get("name") == name or each["peerURLs"] == [url]), None)
    if has_data:
        if own is None:
            raise NotYet("the cluster has removed this member")
        change("update", {"ID": str(own["id"]), "peerURLs": [url]})
        return "existing", planned
    if own and own["peerURLs"] == [url] and not own.get("clientURLs"):
        state = "new" if own.get("name") else "existing"
        return state, {
            name if each is own else each.get("name") or str(each["id"]): each["peerURLs"][0] for each in members
        }
    # Raft forbids a member to return without its log, so the member gets a new identity.
    abandoned = [each for each in members if not each.get("name") and each["peerURLs"][0] not in planned.values()]
    for each in [own] if own else abandoned:
        change("remove", {"ID": str(each["id"])})
    change("add", {"peerURLs": [url]})
    raise NotYet("the member was added")


def convert_revocations() -> Path:
    """etcd reads the revocation list for each connection, but only in DER format."""
    pem = Path(read_json(Path(sys.argv[1]))["revoked"]).read_text()
    new = Path(f"/tmp/revoked.{os.getpid()}")
    new.write_bytes(base64.b64decode(pem.split("-----")[2]))
    return new.replace("/tmp/revoked.der")


def main() -> None:
    while True:
        config = json.loads(Path(sys.argv[1]).read_text())
        try:
            state, peers = register(config)
            break
        except urllib.error.HTTPError as error:
            print(f"Waiting: {error.read().decode()}", flush=True)
        except (NotYet, OSError) as error:
            print(f"Waiting: {error}", flush=True)
        time.sleep(RETRY_SECONDS)

    urls, tls = config["members"][config["name"]], config["tls"]
    write(registered_url, urls["peer"])
    write(process_file, json.dumps({**read_json(process_file), "pid": os.getpid()}))
    options = {
        "name": member_name(config["name"]),
        "initial-cluster-token": member_name("etcd-cluster"),
        "data-dir": data,
        "initial-cluster": ",".join(f"{name}={url}" for name, url in peers.items()),
        "initial-cluster-state": state,
        "listen-peer-urls": urls["peer"],
        "initial-advertise-peer-urls": urls["peer"],
        "listen-client-urls": urls["client"],
        "advertise-client-urls": urls["client"],
        "listen-metrics-urls": config["health"],
        "auto-compaction-retention": "1h",
        # A member that returns must not depose the leader.
        "pre-vote": "true",
        "logger": "zap",
        "log-level": "warn",
    }
    for prefix in ["", "peer-"]:
        options[f"{prefix}cert-file"] = tls["certificate"]
        options[f"{prefix}key-file"] = tls["key"]
        options[f"{prefix}trusted-ca-file"] = tls["authority"]
        options[f"{prefix}client-cert-auth"] = "true"
    options["client-crl-file"] = options["peer-crl-file"] = convert_revocations()
    os.execvp("etcd", ["etcd", *(f"--{name}={value}" for name, value in options.items())])


if sys.argv[2:] == ["reload"]:
    convert_revocations()
else:
    main()
