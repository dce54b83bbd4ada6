import { deepEqual } from "node:assert/strict";
import { MemoryDisk, MemoryFiles } from "../../../sim/mod.ts";
import { StateLocation } from "./state_location.ts";

/** Returns the view of alpha, which has this mount at `/mnt/khutulun`. */
async function locate(mount: string, { exports = "", beta = {} } = {}) {
  const files = new MemoryFiles(new MemoryDisk());
  for (const path of ["/proc/self", "/var/lib/nfs", "/mnt/khutulun"]) {
    await files.makeDirectory(path, { parents: true });
  }
  await files.writeNew("/proc/self/mountinfo", `40 1 0:50 / /mnt/khutulun rw - ${mount}\n`);
  await files.writeNew("/var/lib/nfs/etab", exports);
  const addresses = { alpha: "10.0.0.1", beta: "10.0.0.2" };
  const stateFacts = new Map([["beta", beta]]);
  const membership = {
    stateFacts,
    announceState: (facts) => stateFacts.set("alpha", facts),
    list: () => Object.keys(addresses).map((id) => ({ id })),
    api: (id) => ({ host: addresses[id] }),
  };
  const state = "/mnt/khutulun";
  const location = new StateLocation({
    files,
    stateFiles: files,
    host: "alpha",
    membership,
    state,
  });
  await location.refresh();
  return location;
}

const disk = "ext4 /dev/vda1 rw";

Deno.test("the state depends on the host that serves it, but not on a separate server or a common disk", async () => {
  for (
    const [needed, mount, more] of [
      [["beta"], "nfs4 files:/srv rw,addr=10.0.0.2"],
      [["beta"], "nfs4 beta.example.org:/srv rw,addr=192.168.7.2"],
      [["beta"], "nfs4 files:/srv rw,addr=192.168.7.2", { beta: { isLocal: true } }],
      [["beta"], "fuse.glusterfs beta:/state rw", { beta: { lossesMax: 0 } }],
      [[], "fuse.glusterfs beta:/state rw", { beta: { lossesMax: 1 } }],
      [["alpha"], "nfs localhost:/srv rw,addr=127.0.0.1"],
      [["alpha"], disk, { exports: "/mnt\t*(rw,sync)\n" }],
      [["alpha"], disk, { beta: { isLocal: false } }],
      [[], "nfs4 nas:/srv rw,clientaddr=10.0.0.1,addr=10.0.0.9"],
      [[], disk, { exports: "/mnt/khu\t*(rw,sync)\n" }],
      [[], disk, { beta: { isLocal: true } }],
      [[], "nfs4 nas:/srv rw,addr=10.0.0.9", { beta: { isLocal: true, serial: 1 } }],
    ]
  ) deepEqual((await locate(mount, more)).needed, needed, mount);
});

Deno.test("a state with three replicas needs two of them", async () => {
  const location = await locate("fuse.glusterfs alpha:/state rw");
  location.bricks = { machines: ["alpha", "10.0.0.2", "nas"], lossesMax: 1 };
  deepEqual(location.needed, []);
  deepEqual(location.neededAmong(["alpha", "beta"]), ["alpha", "beta"]);
});
