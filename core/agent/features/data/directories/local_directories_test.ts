import { deepEqual } from "node:assert/strict";
import { FakeMachine, Faults, MemoryFiles, VirtualClock } from "../../../../sim/mod.ts";
import type { DataContext } from "./data_context.ts";
import { LocalDirectories } from "./local_directories.ts";

Deno.test("an unreadable directory counts as having files", async () => {
  const clock = new VirtualClock();
  const { disk } = new FakeMachine({ clock, systemd: "none" });
  disk.makeDirectory("/srv/db", 0o700, true);
  const rules = [{ operations: ["list"], subject: /db/, fault: { fail: "EACCES" } }] as const;
  const lookAt = (faults: Faults) => {
    const files = new MemoryFiles(disk, faults);
    const parts = { files } as unknown as Pick<DataContext, "files" | "options">;
    return clock.run(new LocalDirectories(parts).inspect("/srv/db"));
  };
  deepEqual((await lookAt(new Faults())).hadFiles, undefined);
  deepEqual((await lookAt(new Faults({ clock, rules }))).hadFiles, true);
});
