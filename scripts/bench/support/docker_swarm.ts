import { removeGroup } from "../../../tests/lab/reap.ts";
import { must, run } from "../../../tests/lab/command.ts";
import { until, untilMarked } from "./agent.ts";
import type { Workload } from "./lifecycle.ts";
import { cpuMsOf, residentMBOf, sleep } from "./process_stats.ts";
import { registerCleanup, temporaryDirectory } from "../runner/cleanup.ts";

const address = "10.199.0.1";
const startMsMax = 30_000;
const replaceAtOnce = ["--update-parallelism", "0", "--update-monitor", "0s"];

/**
 * Builds a minimal image. Containers mount the host's `/usr`, so they run the same binaries as the agent's processes.
 */
const makeImage = `set -e
mkdir -p "$1/image/usr" "$1/image/marks"
ln -s usr/bin usr/lib usr/lib64 "$1/image/"
tar -C "$1/image" -cf "$1/image.tar" .`;

/**
 * Starts an isolated Docker daemon in its own network, pid and mount namespaces, which disappear with the daemon. `$1`
 * is the data directory and `$2` is the parent cgroup.
 */
const startIsolatedDocker = `exec 2> "$1/log"
set -e
ip link set lo up
ip link add swarm0 type bridge
ip address add ${address}/24 dev swarm0
ip link set swarm0 up
for folder in /run /etc/docker; do mount -t tmpfs tmpfs "$folder"; done
exec dockerd --data-root "$1/data" --exec-root /run/docker --pidfile /run/docker.pid -H "unix://$1/docker.sock" \\
  --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent "/$2" --log-level error`;

/**
 * Returns why Docker Swarm cannot be benchmarked on this machine, or `undefined`. Skips the benchmark if another Docker
 * daemon is in use.
 */
export async function whyNoSwarm(): Promise<string | undefined> {
  if (Deno.build.os !== "linux" || Deno.uid() !== 0) return "Docker Swarm needs Linux, and root";
  const { exit } = await run(["sh", "-c", "command -v dockerd && command -v docker"]);
  if (exit !== 0) return "Docker is not installed: apt-get install docker.io";
  const isThere = await Deno.lstat("/run/docker.sock").then(() => true, () => false);
  return isThere ? "another Docker daemon is in use on this machine (/run/docker.sock)" : undefined;
}

/** A single-node Docker Swarm with its own Docker daemon. `close` removes its processes, cgroups and files. */
export class Swarm {
  readonly close: () => Promise<void>;
  readonly #folder: string;
  readonly #process: Deno.ChildProcess;
  #marks = 0;

  private constructor(folder: string, process: Deno.ChildProcess, close: () => Promise<void>) {
    this.#folder = folder;
    this.#process = process;
    this.close = close;
  }

  static async start(): Promise<Swarm> {
    const { path, remove } = await temporaryDirectory();
    const group = path.slice(path.lastIndexOf("/") + 1);
    const namespaces = ["--mount", "--net", "--pid", "--fork", "--mount-proc", "--kill-child=KILL"];
    const process = new Deno.Command("setpriv", {
      args: [
        "--pdeathsig",
        "KILL",
        "unshare",
        ...namespaces,
        "sh",
        "-c",
        startIsolatedDocker,
        "sh",
        path,
        group,
      ],
      stdin: "null",
      stdout: "null",
      stderr: "null",
      detached: true,
    }).spawn();
    const close = registerCleanup(async () => {
      try {
        process.kill("SIGKILL");
      } catch {
        // The daemon has already exited.
      }
      await process.status;
      await removeGroups(group);
      await remove();
    });
    const swarm = new Swarm(path, process, close);
    try {
      await swarm.#prepare();
      return swarm;
    } catch (error) {
      const log = await Deno.readTextFile(`${path}/log`).catch(() => "");
      await close();
      throw new Error(log.trim().split("\n").at(-1) || (error as Error).message);
    }
  }

  /** Creates a directory for marker files that is also mounted in the containers. */
  async newMarks(): Promise<string> {
    const path = `${this.#folder}/marks/${this.#marks++}`;
    await Deno.mkdir(path, { recursive: true });
    return path;
  }

  /** Returns the resource usage of `dockerd` and `containerd`, excluding the per-container shims. */
  usage(): { readonly cpuMs: number; readonly residentMB: number } {
    const [dockerd] = childrenOf(this.#process.pid);
    const containerd = childrenOf(dockerd).find((pid) => nameOf(pid) === "containerd")!;
    const pids = [dockerd, containerd];
    const sum = (values: readonly number[]) => values.reduce((all, each) => all + each, 0);
    return {
      cpuMs: sum(pids.map((pid) => cpuMsOf(pid))),
      residentMB: sum(pids.map(residentMBOf)),
    };
  }

  /** Returns a Swarm service with `count` replicas that behave like the processes of `sleepersTemplate()`. */
  workload(name: string, count: number): Workload {
    const markAndSleep = ': > "$MARK/$HOSTNAME"; exec sleep 100000';
    const marksHere = `${this.#folder}/marks`;
    const markVariable = (marks: string) => `MARK=${marks.replace(marksHere, "/marks")}`;
    const mounts = [
      "type=bind,src=/usr,dst=/usr,readonly",
      `type=bind,src=${marksHere},dst=/marks`,
    ];
    return {
      create: async (marks) => {
        await this.#docker([
          ...["service", "create", "--detach", "--no-resolve-image", "--name", name],
          ...["--replicas", `${count}`, "--env", markVariable(marks), "--stop-signal", "SIGKILL"],
          ...mounts.flatMap((each) => ["--mount", each]),
          ...[...replaceAtOnce, "bench", "/bin/sh", "-c", markAndSleep],
        ]);
        await untilMarked(marks, count);
      },
      update: async (marks) => {
        await this.#docker([
          "service",
          "update",
          "--detach",
          "--env-add",
          markVariable(marks),
          name,
        ]);
        await untilMarked(marks, count);
      },
      delete: async () => {
        await this.#docker(["service", "rm", name]);
        const containers = `${this.#folder}/data/containers`;
        await until(
          "no container is left",
          () => [...Deno.readDirSync(containers)].length === 0,
          5,
        );
      },
    };
  }

  async #prepare(): Promise<void> {
    const deadline = performance.now() + startMsMax;
    while ((await run(this.#command(["ps"]))).exit !== 0) {
      const hasEnded = this.#process.status.then(() => true);
      if (await Promise.race([hasEnded, sleep(100)])) throw new Error("The Docker daemon exited");
      if (performance.now() > deadline) throw new Error("The Docker daemon does not respond");
    }
    await must(["sh", "-c", makeImage, "sh", this.#folder]);
    await this.#docker(["import", `${this.#folder}/image.tar`, "bench"]);
    await this.#docker(["swarm", "init", "--advertise-addr", address, "--listen-addr", address]);
  }

  async #docker(args: readonly string[]): Promise<void> {
    await must(this.#command(args));
  }

  #command(args: readonly string[]): string[] {
    const config = `DOCKER_CONFIG=${this.#folder}/config`;
    return ["env", config, "docker", "-H", `unix://${this.#folder}/docker.sock`, ...args];
  }
}

/** Removes the daemon's cgroups. Retries, because their processes exit shortly after the daemon. */
async function removeGroups(name: string): Promise<void> {
  const root = "/sys/fs/cgroup";
  const trees = [...Deno.readDirSync(root)].filter((entry) => entry.isDirectory)
    .map((entry) => `${root}/${entry.name}/${name}`);
  for (const group of [`${root}/${name}`, ...trees]) {
    await until(`${group} is gone`, async () => {
      if (!await Deno.stat(group).then(() => true, () => false)) return true;
      await removeGroup(group);
      return false;
    });
  }
}

function childrenOf(pid: number): number[] {
  const text = Deno.readTextFileSync(`/proc/${pid}/task/${pid}/children`);
  return text.split(" ").filter(Boolean).map(Number);
}

function nameOf(pid: number): string {
  return Deno.readTextFileSync(`/proc/${pid}/comm`).trim();
}
