import { deepEqual, doesNotMatch, equal, match, rejects } from "node:assert/strict";
import { nfsGuardPaths } from "../../../../install/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import type { Command } from "../../../../ports/mod.ts";
import { MemoryDisk, MemoryFiles, RecordingLogger } from "../../../../sim/mod.ts";
import { parseSettings } from "./guard_settings.ts";
import { NfsGuard, type NfsGuardParts } from "./nfs_guard.ts";

const state = "/mnt/my state";
const rootMount = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n";

/** A host whose systemd and firewall are reduced to two flags. `mountOptions` puts the state on NFS. */
function host(mountOptions?: string) {
  const disk = new MemoryDisk(() => 0);
  const files = new MemoryFiles(disk);
  const remove = (path: string): void => void (disk.stat(path) && disk.remove(path));
  const write = (path: string, text: string): void => {
    disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
    remove(path);
    disk.writeNew(path, new TextEncoder().encode(text), 0o644);
  };
  const mount = (options?: string): void =>
    write(
      "/proc/self/mountinfo",
      rootMount + (options ? `2 1 0:9 / /mnt/my\\040state rw - nfs4 nas:/k rw,${options}\n` : ""),
    );
  write(`${state}/cluster.yaml`, "");
  mount(mountOptions);
  const world = { isLoaded: false, canLoad: true, loads: 0, nowMs: 0, dns: "", isMember: true };
  const runStep = ({ do: effect, key }: Step): Promise<void> => {
    if ("write" in effect) write(effect.write.path, effect.write.text!);
    if ("remove" in effect) remove(effect.remove.path);
    if (key === "install:nfs-enable") write(nfsGuardPaths.enabled, "");
    if (key === "install:nfs-rules") world.isLoaded = false;
    if (key !== "install:nfs-load") return Promise.resolve();
    world.loads++;
    world.isLoaded = world.canLoad;
    return world.canLoad ? Promise.resolve() : Promise.reject(new Error("no firewall"));
  };
  const run = ({ argv }: Command) =>
    Promise.resolve(
      argv[0] === "getent"
        ? { exit: 0, stdout: world.dns }
        : { exit: world.isLoaded ? 0 : 1, stdout: "nft cgroups\n" },
    );
  const parts = {
    ...{ files, stateFiles: files, runStep, processes: { run }, host: "h1" },
    clock: { monotonicMs: () => world.nowMs },
    logger: new RecordingLogger(),
    own: { agent: { read: () => Promise.resolve(world.isMember ? {} : undefined) } },
    peerAddresses: { but: () => Promise.resolve([{ address: "10.0.0.2" }, { address: "h3.lan" }]) },
    options: {
      ...{ mode: "system", systemd: "system", state, paths: {} },
      listen: { api: { host: "10.0.0.1" } },
    },
  } as unknown as NfsGuardParts;
  const guard = new NfsGuard(parts);
  return {
    ...{ guard, mount, parts, world, write },
    script: () => files.readText(nfsGuardPaths.script).catch(() => "none"),
    statuses: async () => (await guard.doctor()).map(({ status }) => status),
  };
}

Deno.test("the guard covers each address and port of the server, and lets other hosts route to it", async () => {
  const { guard, script, statuses, world } = host("port=2050,addr=10.0.0.9");
  world.dns = "10.1.0.9 STREAM nas\nfd00::9 nas\n";
  deepEqual(await statuses(), ["failed"]);
  await guard.reconcile();
  const text = await script();
  for (const address of ["ip daddr 10.0.0.9", "ip daddr 10.1.0.9", "ip6 daddr fd00::9"]) {
    for (const port of ["tcp dport 2049", "udp dport 2050"]) {
      match(text, new RegExp(` forward ${address} ${port} jump`));
      match(text, new RegExp(` output ${address} ${port} jump`));
    }
  }
  match(text, /forward_clients ip saddr 10\.0\.0\.2 return\n.* forward_clients reject\n/);
  doesNotMatch(text, /h3\.lan|oifname lo/);
  deepEqual(await statuses(), ["ok"]);
});

Deno.test("the guard is loaded again only if its rules are lost, and stays while the share is unmounted", async () => {
  const { guard, mount, script, world } = host("addr=10.0.0.9");
  await guard.reconcile();
  mount(undefined);
  await guard.reconcile();
  deepEqual([world.loads, world.isLoaded], [1, true]);
  world.isLoaded = false;
  await guard.reconcile();
  deepEqual([world.loads, world.isLoaded], [2, true]);
  mount("addr=10.0.0.8");
  await guard.reconcile();
  match(await script(), /^# Server: 10\.0\.0\.8$/m);
});

Deno.test("a new agent keeps the server's other addresses if DNS is down", async () => {
  const { guard, parts, script, world } = host("addr=10.0.0.9");
  world.dns = "fd00::9 nas\n";
  await guard.reconcile();
  world.dns = "";
  await new NfsGuard(parts).reconcile();
  match(await script(), /^# Server: 10\.0\.0\.9 fd00::9$/m);
});

Deno.test("an unreadable list of exports is reported, and neither prevents nor removes the guard", async () => {
  const { guard, parts, statuses, world, write } = host();
  write("/var/lib/nfs/etab/not-a-file", "");
  write("/etc/exports", "/mnt 10.0.0.0/24(rw)\n");
  await rejects(guard.reconcile(), /EISDIR/);
  deepEqual([world.isLoaded, await statuses()], [true, ["ok", "warning"]]);
  write("/etc/exports", "");
  await rejects(new NfsGuard(parts).reconcile(), /EISDIR/);
  deepEqual([world.isLoaded, await statuses()], [true, ["warning"]]);
});

Deno.test("rules that cannot be loaded fail doctor, and are retried after a delay", async () => {
  const { guard, statuses, world } = host("addr=10.0.0.9");
  world.canLoad = false;
  await rejects(guard.reconcile());
  await guard.reconcile();
  deepEqual([world.loads, await statuses()], [1, ["failed"]]);
  Object.assign(world, { canLoad: true, nowMs: 600_000 });
  await guard.reconcile();
  deepEqual(await statuses(), ["ok"]);
});

Deno.test("a local state is guarded only if it is exported", async () => {
  const { guard, script, statuses, write } = host();
  write("/etc/exports", "# /mnt *(rw)\n/mnt/my *(rw)\n");
  await guard.reconcile();
  deepEqual([await script(), await statuses()], ["none", []]);
  write("/etc/exports.d/k.exports", "/mnt/my\\040state h2(rw) \\\n h3(rw,insecure)\n");
  write("/proc/fs/nfsd/portlist", "tcp 3049\n");
  await guard.reconcile();
  match(await script(), / output oifname lo tcp dport 3049 jump/);
  deepEqual(await statuses(), ["ok", "warning"]);
});

Deno.test("an invalid settings file keeps the rules; opting out, Kerberos and leaving remove them", async () => {
  const { guard, mount, script, statuses, world, write } = host("addr=10.0.0.9");
  const outcome = async (settings: string) => {
    write(nfsGuardPaths.settings, settings);
    await guard.reconcile();
    return [world.isLoaded, /skuid 7 return/.test(await script()), ...await statuses()];
  };
  deepEqual(await outcome("enabled: no"), [true, false, "failed"]);
  deepEqual(await outcome("allow_uids: [7]"), [true, true, "warning"]);
  deepEqual(await outcome("allow_uids: [7"), [true, true, "failed"]);
  deepEqual(await outcome("enabled: false"), [false, false, "warning"]);
  mount("addr=10.0.0.9,sec=krb5p");
  deepEqual(await outcome(""), [false, false, "ok"]);
  mount("addr=10.0.0.9");
  await guard.reconcile();
  await guard.removeAfterLeave();
  equal(world.isLoaded, true);
  world.isMember = false;
  await guard.removeAfterLeave();
  deepEqual([world.isLoaded, await script()], [false, "none"]);
});

Deno.test("parseSettings() accepts only addresses and numbers", () => {
  const invalid = [
    ...["[a]", "allow: [1]", "allow_uids: [ann]", "allow_uids: [-1]", "allow_from: 10.0.0.1"],
    ...["nas", "10.0.0.1/33", "10.0.0.256", "'::1%lo'", "'10.0.0.1 accept'", '"::1\\n"']
      .map((each) => `allow_from: [${each}]`),
  ];
  for (const text of invalid) equal(typeof parseSettings(text), "string", text);
  equal(typeof parseSettings("server_addresses: [10.0.0.0/8, 'fd00::/64']"), "object");
});
