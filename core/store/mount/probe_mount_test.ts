import assert from "node:assert/strict";
import { MemoryState } from "../../../tests/support/simulation/memory_store.ts";
import { type FaultRule, MemoryDisk, MemoryFiles } from "../../sim/mod.ts";
import { checkSquashed } from "./mount_checks.ts";
import { probeMount } from "./probe_mount.ts";

/** Runs the mount checks with the given faults, and returns the status of each check. */
async function check(
  rules: readonly FaultRule[],
  mountOptions = "rw",
  skewMs = 0,
  uid?: number,
  leaseSeconds?: number,
): Promise<Record<string, string>> {
  const state = await MemoryState.seeded();
  const proc = new MemoryDisk();
  proc.makeDirectory("/proc/self", 0o755, true);
  const line = `31 24 0:28 / /state rw - nfs4 server:/export ${mountOptions}\n`;
  proc.writeNew("/proc/self/mountinfo", new TextEncoder().encode(line), 0o644);
  if (leaseSeconds !== undefined) {
    const statistics = "device /dev/sda1 mounted on / with fstype ext4\n" +
      "device server:/export mounted on /state with fstype nfs4 statvers=1.1\n" +
      `\tnfsv4:\tbm0=0xfdffbfff,sessions,lease_time=${leaseSeconds},lease_expired=0\n`;
    proc.writeNew("/proc/self/mountstats", new TextEncoder().encode(statistics), 0o400);
  }
  const { options } = state.life({ rules });
  const found = await state.clock.run(
    probeMount({
      ...options,
      clock: state.clock.skewed(skewMs),
      local: new MemoryFiles(proc),
      uid,
    }),
  );
  assert.deepEqual(state.temporaryFiles(), []);
  for (const { status, fix } of found) {
    if (status === "failed" || status === "warning") assert.ok(fix);
  }
  return Object.fromEntries(found.map((each) => [each.check.slice("state: ".length), each.status]));
}

const fine = { mount: "ok", writable: "ok", "hard links": "ok", locks: "ok", clock: "ok" };

Deno.test("probeMount() passes a healthy file system and leaves no files behind", async () => {
  assert.deepEqual(await check([], "rw", 0, 0), fine);
});

Deno.test("probeMount() rejects a mount that is read-only or has no shared locks", async () => {
  assert.deepEqual(await check([], "rw,nolock"), { ...fine, mount: "failed" });
  assert.deepEqual(await check([], "ro"), { ...fine, mount: "failed" });
  assert.deepEqual(await check([], "rw,nocto"), { ...fine, mount: "failed" });
  assert.deepEqual(await check([], "rw,vers=4.0"), { ...fine, mount: "warning" });
});

Deno.test("probeMount() rejects a file system without atomic hard links", async () => {
  const without = { operations: ["link"], fault: { fail: "EPERM" } } as const;
  assert.deepEqual(await check([without]), { ...fine, "hard links": "failed" });
  const nobody = { operations: ["link"], fault: { fail: "EEXIST" } } as const;
  assert.deepEqual(await check([nobody]), { ...fine, "hard links": "failed" });
});

Deno.test("probeMount() warns about broken locks and clock skew", async () => {
  const lost = { operations: ["tryLock"], fault: { lostLock: true } } as const;
  assert.deepEqual(await check([lost]), { ...fine, locks: "warning" });
  const slow = { operations: ["tryLock"], fault: { fail: "ETIMEDOUT" } } as const;
  assert.deepEqual(await check([slow]), { ...fine, locks: "warning" });
  assert.deepEqual(await check([], "rw", 60_000), { ...fine, clock: "warning" });
  assert.deepEqual(await check([], "rw", -60_000), { ...fine, clock: "warning" });
});

Deno.test("probeMount() warns about an NFS server with a long lease time", async () => {
  assert.deepEqual(await check([], "rw", 0, 0, 90), { ...fine, mount: "warning" });
  assert.deepEqual(await check([], "rw", 0, 0, 10), fine);
});

Deno.test("probeMount() refuses a squashed share that other users can reach, and a share that is not writable", async () => {
  assert.deepEqual(await check([], "rw", 0, 1000), { ...fine, writable: "failed" });
  const found = await check([{ operations: ["makeDirectory"], fault: { fail: "EROFS" } }]);
  assert.equal(found.writable, "failed");
});

Deno.test("checkSquashed() needs a directory above the mount that only the agent's user can enter", async () => {
  const mount = { at: "/mnt/private/state", type: "nfs4", source: "nas:/export", options: [] };
  const cases = [[0o700, 0, "ok"], [0o710, 0, "failed"], [0o700, 1000, "failed"]] as const;
  for (const [mode, uid, status] of cases) {
    const disk = new MemoryDisk();
    disk.makeDirectory(mount.at, 0o700, true);
    disk.change("/mnt/private", { mode, uid });
    const found = await checkSquashed(mount, {
      uid: 0,
      owner: 65534,
      local: new MemoryFiles(disk),
    });
    assert.equal(found.status, status);
  }
});
