import { deepEqual } from "node:assert/strict";
import { examineShare } from "./examine_share.ts";

const volume = (name: string, options = "") =>
  `Volume Name: ${name}\nType: Replicate\nStatus: Started\nBrick1: h1:/bricks/${name}\n${options}\n`;

/** Returns the fixes that set a reserve. The state's brick is on device 1, and the agent's data on device 2. */
async function reserveFixes(reserve: string | undefined, device: number | undefined) {
  const devices = { "/bricks/state/.glusterfs": 1, "/data": 2, "/var/lib/glusterd/vols/state": 1 };
  const stdout = volume("state") + volume("shared", reserve && `storage.reserve: ${reserve}`);
  const findings = await examineShare({
    options: { mode: "system", paths: { data: "/data" } },
    files: {
      stat(path) {
        const found = devices[path] ?? device;
        return Promise.resolve(found && { device: found });
      },
    },
    processes: { run: () => Promise.resolve({ exit: 0, stdout }) },
    stateLocation: {
      ...{ needed: [], mount: { type: "fuse.glusterfs", source: "h1:/state" } },
      refresh: () => Promise.resolve(),
    },
  });
  return findings.map(({ fix }) => fix).filter((fix) => fix?.includes("storage.reserve"));
}

Deno.test("doctor asks for a reserve on a volume that shares a disk with the state or local data", async () => {
  for (const [reserve, device] of [[undefined, 1], [undefined, 2], ["5", 1], ["5%", 1]]) {
    deepEqual(await reserveFixes(reserve, device), [
      "gluster volume set shared storage.reserve 20",
    ]);
  }
  for (const [reserve, device] of [["20", 1], ["10%", 1], ["8GB", 1], ["1", 3], ["1", undefined]]) {
    deepEqual(await reserveFixes(reserve, device), []);
  }
});
