"""Starts an etcd member, after registering a replaced or moved member with the other members.

Usage: start_etcd.py CONFIG
"""
import json
import os
import signal
import ssl
import sys
import time
import urllib.error
import urllib.request
from pathlib import Path

MEMBERS = 3
TIMEOUT_SECONDS = 5
RETRY_SECONDS = 1

data = Path(os.environ["DATA_DIR"], "etcd")
# The peer URL under which the cluster knows this member. It changes if the data moves to another host.
registered_url = Path(os.environ["DATA_DIR"], "etcd-peer-url")


class NotYet(Exception):
    """The member cannot start until the other members or the configuration change."""


def request(config, url, body=None):
    context = ssl.create_default_context(cafile=config["tls"]["authority"])
    context.load_cert_chain(config["tls"]["certificate"])
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    with opener.open(url, body and json.dumps(body).encode(), TIMEOUT_SECONDS) as response:
        return json.load(response)


def find_cluster(config):
    """Returns the client URL and the member list of a running member, or None if the cluster does not exist yet."""
    errors = []
    for name, urls in config["members"].items():
        if name == config["name"]:
            continue
        try:
            # Unlike the client port, the peer port also answers without a quorum.
            return urls["client"], request(config, urls["peer"] + "/members")
        except OSError as error:
            errors.append(getattr(error, "reason", error))
    if config["has_run"] or not all(isinstance(each, ConnectionRefusedError) for each in errors):
        raise NotYet(f"no other member answers: {errors}")
    return None


def register(config):
    """Makes the cluster expect this member. Returns etcd's initial cluster state, and the peer URLs by member name."""
    name = config["name"]
    planned = {each: urls["peer"] for each, urls in config["members"].items()}
    if name not in planned:
        raise NotYet("the member's ports are not known")
    url = planned[name]
    has_data = any(data.glob("member/wal/*.wal"))
    if has_data and registered_url.read_text() == url:
        return "existing", planned
    if len(planned) < MEMBERS:
        raise NotYet("the ports of the other members are not known")
    cluster = find_cluster(config)
    if cluster is None:
        if has_data:
            raise NotYet("no other member runs")
        return "new", planned
    client, members = cluster

    def change(action, body):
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
        return state, {name if each is own else each["name"]: each["peerURLs"][0] for each in members}
    # Raft forbids a member to return without its log, so the member gets a new identity.
    abandoned = [each for each in members if not each.get("name") and each["peerURLs"][0] not in planned.values()]
    for each in [own] if own else abandoned:
        change("remove", {"ID": str(each["id"])})
    change("add", {"peerURLs": [url]})
    raise NotYet("the member was added")


def main():
    # etcd inherits the ignored signal, so a reload does not stop etcd.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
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
    with open(f"{registered_url}.new", "w") as file:
        file.write(urls["peer"])
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, registered_url)
    options = {
        "name": config["name"],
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
    os.execvp("etcd", ["etcd", *(f"--{name}={value}" for name, value in options.items())])


main()
