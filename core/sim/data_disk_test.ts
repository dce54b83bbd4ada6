import assert from "node:assert/strict";
import { DataDisk } from "./data_disk.ts";
import { MemoryDisk } from "./memory_disk.ts";

Deno.test("DataDisk hides its content while unmounted, and on mount adopts files written to the mount point", () => {
  const disk = new MemoryDisk();
  const data = new DataDisk(disk, "/own/data");
  const write = (name: string) =>
    disk.writeNew(`/own/data/${name}`, new TextEncoder().encode(name), 0o600);
  const seen = () => [disk.list("/own/data"), /own\/data/.test(mounts())];
  const mounts = () => disk.texts("/proc")["/proc/self/mountinfo"];
  const losePower = () => {
    disk.powerLoss();
    data.show(); // as `FakeMachine.powerLoss` does
  };
  write("rows");
  disk.syncAll();
  data.unmount();
  assert.deepEqual(seen(), [[], false]);
  write("stray");
  disk.syncAll();
  data.mount();
  losePower();
  assert.deepEqual(seen(), [["rows", "stray"], true]);
  data.unmount();
  losePower();
  assert.deepEqual(seen(), [[], false]);
});
