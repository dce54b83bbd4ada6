/** Full disks and out-of-memory kills are causes in the cluster overview. */
import { deepEqual, equal, match } from "node:assert/strict";
import { parentOf } from "../../core/base/mod.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import type { TestCluster } from "../support/simulation/test_cluster.ts";
import { deployHello } from "../support/simulation/simulated_service.ts";

const unit = "khutulun.hello.web-0.service";

/** The service runs on alpha, and the overview is read on bravo. */
async function started(cluster: TestCluster) {
  const facts = { used: 10, inodes: 10, journal: "" };
  cluster.surroundingsOf = (name) =>
    name !== "alpha" ? {} : {
      gauges: {
        processors: () => ({ used: 0, total: 1 }),
        memory: () => ({ used: 0, total: 1 }),
        self: () => ({ cpuSeconds: 0, residentBytes: 0, startedSeconds: 0 }),
        disk: () =>
          Promise.resolve({
            used: facts.used * 1e9,
            total: 1e11,
            inodes: { used: facts.inodes, total: 100 },
          }),
      },
      commands: {
        nice: (_argv, _machine, { stdin }) => ({
          stdout: String(stdin).split("\0").map((path) =>
            `${path.startsWith("/var/tmp") ? 8e10 : 0}\t${path}\0`
          ).join(""),
        }),
        journalctl: () => ({ stdout: facts.journal }),
      },
    };
  await cluster.add();
  const { host, life } = cluster.of("alpha");
  const write = (path: string, text: string) => {
    host.machine.disk.makeDirectory(parentOf(path), 0o755, true);
    host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
  };
  write("/proc/self/mountinfo", "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n");
  await deployHello(host, life!);
  await cluster.add();
  const status = async (namespaces?: string[]) => {
    await cluster.clock.run(cluster.clock.sleep(35_000));
    return await cluster.clock.run(cluster.agent("bravo").handlers.cluster(namespaces));
  };
  return { cluster, facts, write, status };
}

Deno.test("a nearly full disk or inode table is a cause, which names the largest users only to those who may see them", () =>
  IncludedPluginsHost.withCluster(async (cluster) => {
    const it = await started(cluster);
    it.write(`/var/tmp/systemd-private-1-${unit}-a/tmp/fill`, "");
    deepEqual((await it.status()).causes, []);
    it.facts.used = 95;
    const { phase, causes } = await it.status();
    deepEqual([phase, causes![0].title], ["degraded", 'The disk "/" on alpha is nearly full']);
    match(
      causes![0].reason,
      /Largest users: service hello \(80 GB, most in \/var\/tmp.*other files \(15 GB\)/,
    );
    it.facts.used = 89;
    equal((await it.status(["team"])).causes![0].reason, "89 % of 100 GB are used");
    Object.assign(it.facts, { used: 80, inodes: 100 });
    deepEqual((await it.status()).causes!.map(({ title }) => title), [
      'The inode table of "/" on alpha is full',
    ]);
    await it.cluster.powerOff("alpha");
    deepEqual((await it.status()).causes!.filter(({ kind }) => kind === "disk"), []);
  }));

Deno.test("an out-of-memory kill is a cause while it is recent, although the instance is ready", () =>
  IncludedPluginsHost.withCluster(async (cluster) => {
    const it = await started(cluster);
    it.facts.journal =
      `oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),task_memcg=/system.slice/${unit},task=python3,pid=7,uid=0
${unit}: A process of this unit has been killed by the OOM killer.\n`;
    it.write("/proc/vmstat", "oom_kill 1\n");
    const { causes } = await it.status();
    deepEqual(causes!.map(({ title }) => title), ["web of hello ran out of memory on alpha"]);
    match(causes![0].reason, /"python3" of web-0 .* reached its memory limit/);
    deepEqual((await it.status(["team"])).causes, []);
    it.facts.journal = [["khutulun", "deno"], ["other", "dd"]].map(([service, task]) =>
      `oom-kill:constraint=CONSTRAINT_NONE,task_memcg=/${service}.service,task=${task},pid=8,uid=0`
    ).join("\n");
    await it.status();
    match((await it.status()).causes![0].reason, /"deno" in \/khutulun.service, then "dd" in/);
    it.facts.journal = "";
    await it.status();
    deepEqual((await it.status()).causes, []);
  }));
