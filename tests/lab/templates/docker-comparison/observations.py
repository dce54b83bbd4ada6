"""Observes each project from inside its containers. A function yields lines of the form "SUBJECT: VALUE"."""
import json, pathlib, time
from engines import run

process = pathlib.Path(__file__).with_name("process.sh").read_text()
files = r"""find /out | sort | while read -r f; do
  echo "file $f: $(stat -c '%a %u:%g' "$f") $(readlink "$f" || { [ -d "$f" ] || tr '\n' ' ' < "$f"; })"; done"""


def inside(engine, project, service, script):
    return (f"{service} {line}" for line in engine.shell(project, service, script).splitlines())


def build(engine):
    run("sh -e prepare.sh", cwd="build")
    engine.up("build")
    for service in ["all", "exceptions", "own"]:
        yield from inside(engine, "build", service, files)
    image = run([engine.program, "inspect", "--format", "{{.Image}}", *engine.containers("build", "all")])
    [found] = json.loads(run([engine.program, "image", "inspect", image]))
    config = {**found, **found["Config"]}
    for key in "Author Cmd Entrypoint Env ExposedPorts Healthcheck StopSignal User Volumes WorkingDir".split():
        yield f"all image {key}: {json.dumps(sorted(config[key]) if key == 'Env' else config.get(key), sort_keys=True)}"
    yield f"all image label: {config['Labels']['org.example.name']}"
    pathlib.Path("build/all/mounted").write_text("second")
    engine.up("build")
    yield from inside(engine, "build", "all", "echo changed bind mount: $(cat /out/mounted)")


def settings(engine):
    engine.up("settings")
    for service in ["plain", "tuned", "locked"]:
        yield from inside(engine, "settings", service, process)
    yield from inside(engine, "settings", "tuned", files + """
      echo host name: $(hostname); echo extra host: $(grep -w extra /etc/hosts); echo device: $(stat -c %t:%T /dev/other)
      echo search: $(grep -o example.test /etc/resolv.conf); echo option: $(grep -o ndots:3 /etc/resolv.conf)
      echo secret: $(cat /run/secrets/token); echo backlog: $(cat /proc/sys/net/core/somaxconn)
      echo oom: $(cat /proc/1/oom_score_adj); echo open files: $(grep 'open files' /proc/1/limits)""")
    yield from inside(engine, "settings", "confidential", """
      echo "arguments: $(tr '\\0' '|' < /proc/1/cmdline)"; tr '\\0' '\\n' < /proc/1/environ | sed -n '/^ap/s/=/: /p'""")
    yield from inside(engine, "settings", "borrower", "echo volume: $(cat /data/first); echo init: $(grep -c init /proc/1/comm)")
    yield from inside(engine, "settings", "open", "mount -t tmpfs none /www; echo mounts: $?; "
                      "echo first process: $(cat /proc/1/comm); echo host name: $(hostname | tr -d 0-9)")
    for kind in ["cgroup", "ipc", "user"]:
        read = f"readlink /proc/self/ns/{kind}"
        yield f"open shares {kind}: {engine.shell('settings', 'open', read) == run(read)}"
    yield from inside(engine, "settings", "resolver", "echo servers: $(grep ^nameserver /etc/resolv.conf)")
    yield f"inactive containers: {len(engine.containers('settings', 'inactive'))}"
    labels = run([engine.program, "inspect", "--format", "{{json .Config.Labels}}", *engine.containers("settings", "tuned")])
    yield f"tuned label: {json.loads(labels)['team']}"


def networks(engine):
    engine.up("networks")
    engine.up("neighbour")
    address = "ip -o -4 address show eth0 | awk '{ print $4 }' | cut -d/ -f1"
    clients = [("networks", "proxy"), ("networks", "db"), ("neighbour", "other")]
    targets = {service: engine.shell(project, service, address) for project, service in clients}
    targets["published port"] = run("hostname -I").split()[0] + ":8080"
    names = "proxy app db storage linked networks-app-1 networks-db-named other".split()
    script = "".join(f'echo "address of {name}: $(timeout 4 wget -qO- {to})" &\n' for name, to in targets.items())
    script += "".join(f'echo "name {it}: $(timeout 4 nslookup -type=a {it}. | grep -c ^Name)" &\n' for it in names)
    for project, service in [*clients, ("networks", "app")]:
        yield from inside(engine, project, service, script + "wait")
    yield from inside(engine, "networks", "sidecar", "echo localhost: $(wget -qO- 127.0.0.1)")
    yield from inside(engine, "networks", "offline", "echo addresses: $(ip -o -4 address | wc -l)")
    yield from inside(engine, "neighbour", "other", "echo mac: $(cat /sys/class/net/eth0/address); "
                      "echo replicas: $(nslookup -type=a pair. | grep -c ^Name)")
    engine.down("neighbour")


def lifecycle(engine):
    def read(name):
        return engine.shell("lifecycle", "web", f"cat {name} | xargs")

    engine.up("lifecycle")
    engine.shell("lifecycle", "web", "echo kept > /tmp/file; touch /log/exit")
    for _ in range(60):
        if read("/log/always /log/on-failure").count("start") == 4:
            break
        time.sleep(1)
    for name in ["order", "always", "on-failure", "never"]:
        yield f"starts {name}: {read('/log/' + name)}"
    yield f"own files after a restart: {read('/log/own')}"
    engine.up("lifecycle")
    yield f"own files after a second up: {read('/tmp/file')}"
    yield f"finished job after a second up: {read('/log/order').count('migrate')}"
    engine.down("lifecycle")
    engine.up("lifecycle")
    yield f"stop: {read('/log/stop')}"
    yield f"own files after down: {read('/tmp/file')}"


def options(engine):
    run("mkdir -p /srv/compared/later; echo text | tee /srv/compared/file > options/file; printf 'FIRST=one\\nSECOND=two\\n' > options/.env")
    engine.up("options")
    run("mount -t tmpfs none /srv/compared/later; touch /srv/compared/later/mounted")
    yield from inside(engine, "options", "mounts", """
      for it in /m/*; do echo $it: $(stat -c '%a %u:%g' $it) $(ls $it $it/later) $(mkdir $it/new && rmdir $it/new && echo writable); done
      for it in /out/*; do echo $it: $(cat $it); done; echo size: $(df -k /m/memory | awk 'END { print $2 }')
      echo device: $(stat -c %t:%T /dev/other); echo waited for: $(cat /log/waiting); touch /log/exit
      for _ in $(seq 60); do [ $(wc -l < /log/limited) -ge 3 ] || sleep 1; done; sleep 10
      echo limited starts: $(wc -l < /log/limited); echo disabled check: $(ls /log/disabled)""")
    run("umount /srv/compared/later")
    yield from inside(engine, "options", "ports", "echo route: $(ip route | grep -o '[0-9]*[.][0-9./]*')")
    for name, address in {"loopback": "127.0.0.1", "host": run("hostname -I").split()[0]}.items():
        for port in [8081, 8082, 8083]:
            yield f"{name} port {port}: {run(f'curl -sm 4 {address}:{port}', check=False)}"


def limits(engine):
    run("modprobe loop")
    engine.up("limits")
    for service in ["short", "long", "rare"]:
        yield from inside(engine, "limits", service, """cd /sys/fs/cgroup
          for it in cpu.max cpu.weight cpuset.cpus memory.max memory.low memory.swap.max io.max io.weight; do echo $it: $(cat $it); done
          echo pids.max: $(grep -x '[0-9][0-9]' pids.max); mknod /dev/disk b 7 0; cat /dev/disk; echo device: $?""")
    pid = run([engine.program, "inspect", "--format", "{{.State.Pid}}", *engine.containers("limits", "rare")])
    yield f"rare parent: {run(f'cut -d / -f 2 /proc/{pid}/cgroup')}"


projects = {each.__name__: each for each in [build, settings, networks, lifecycle, options, limits]}
