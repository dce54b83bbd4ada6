/** Backups and restores of a simulated cluster's shared disk, as `cluster backup` and `cluster restore` do them. */
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { MemoryDisk, MemoryFiles, MemoryLocks } from "../../../core/sim/mod.ts";
import { changeDocument, openStore } from "../../../core/store/mod.ts";

export function backUpState({ shared }: { readonly shared: MemoryDisk }): MemoryDisk {
  const backup = new MemoryDisk();
  copyTree(shared, backup);
  return backup;
}

/** Replaces the content of the shared disk. A snapshot of a file server has no restore marker. */
export async function restoreState(
  { clock, random, shared }: Pick<SimulatedCluster, "clock" | "random"> & {
    readonly shared: MemoryDisk;
  },
  backup: MemoryDisk,
  { isMarked = true } = {},
): Promise<void> {
  const staging = new MemoryDisk(() => clock.nowMs());
  copyTree(backup, staging);
  if (isMarked) {
    if (staging.stat("/upkeep/restore")) staging.removeAll("/upkeep/restore");
    const files = new MemoryFiles(new MemoryDisk(), undefined, [{ at: "/state", disk: staging }]);
    const ports = { clock, files, locks: new MemoryLocks(files), random: random.stream("restore") };
    const writer = { host: "restore", boot: "restore" };
    const store = await clock.run(openStore({ ...ports, root: "/state", writer }));
    await clock.run(store.mirror.restore().write({ id: `at-${clock.monotonicMs()}` }, 0));
    await clock.run(
      changeDocument(store.mirror.stateCopy(), () => ({ serial: Math.round(clock.nowMs()) })),
    );
  }
  for (const name of shared.list("/")) shared.removeAll(`/${name}`);
  copyTree(staging, shared);
  shared.syncAll();
}

function copyTree(from: MemoryDisk, to: MemoryDisk, directory = ""): void {
  for (const name of from.list(directory || "/")) {
    const path = `${directory}/${name}`;
    const { kind, mode } = from.stat(path)!;
    if (kind === "directory") {
      to.makeDirectory(path, mode, true);
      copyTree(from, to, path);
    } else if (name !== "heartbeat") to.writeNew(path, from.readBytes(path), mode);
  }
}
