import assert from "node:assert/strict";
import { MemoryDisk, MemoryFiles } from "../../../../sim/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { examineShareServer } from "./examine_share.ts";

/** Returns the host that the warning names, for a mount of `/mnt/khutulun` and the active exports of this host. */
async function serverOf(mount: string, exports = ""): Promise<string | undefined> {
  const files = new MemoryFiles(new MemoryDisk());
  for (const path of ["/proc/self", "/var/lib/nfs", "/mnt/khutulun"]) {
    await files.makeDirectory(path, { parents: true });
  }
  await files.writeNew("/proc/self/mountinfo", `40 1 0:50 / /mnt/khutulun rw - ${mount}\n`);
  await files.writeNew("/var/lib/nfs/etab", exports);
  const addresses: Record<string, string> = { alpha: "10.0.0.1", beta: "10.0.0.2" };
  const store = {
    hosts: () => Promise.resolve(Object.keys(addresses)),
    host: (name: string) => ({ read: () => Promise.resolve({ name, address: addresses[name] }) }),
  };
  const options = { state: "/mnt/khutulun", hostName: "alpha" };
  const context = { files, stateFiles: files, options, store } as unknown as EngineContext;
  const [finding] = await examineShareServer(context);
  return finding && /^Host "(\w+)" of this cluster serves/.exec(finding.message)![1];
}

Deno.test("doctor names the host of the cluster that serves the share", async () => {
  assert.equal(await serverOf("nfs4 files:/srv rw,addr=10.0.0.2"), "beta");
  assert.equal(await serverOf("nfs4 beta.example.org:/srv rw,addr=192.168.7.2"), "beta");
  assert.equal(await serverOf("nfs localhost:/srv rw,addr=127.0.0.1"), "alpha");
  assert.equal(await serverOf("ext4 /dev/vda1 rw", "/mnt\t*(rw,sync)\n"), "alpha");
});

Deno.test("doctor accepts a separate file server, and a disk that is not exported", async () => {
  assert.equal(await serverOf("nfs4 nas:/srv rw,clientaddr=10.0.0.1,addr=10.0.0.9"), undefined);
  assert.equal(await serverOf("ext4 /dev/vda1 rw", "/mnt/khu\t*(rw,sync)\n"), undefined);
});
