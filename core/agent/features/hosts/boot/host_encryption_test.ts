import { ok, rejects } from "node:assert/strict";
import type { CommandResult } from "../../../../ports/mod.ts";
import { RecordingLogger } from "../../../../sim/mod.ts";
import { HostEncryption } from "./host_encryption.ts";

Deno.test("a slow or full host does not fall back to unencrypted secrets", async () => {
  const faults: Partial<CommandResult>[] = [{ failure: "timeout" }, { exit: 137 }, {
    exit: 1,
    stderr: "No space left on device",
  }];
  const run = () =>
    Promise.resolve({
      stdout: "khutulun",
      stderr: "",
      truncated: false,
      ...faults.shift() ?? { exit: 0 },
    });
  const encryption = new HostEncryption({ run }, new RecordingLogger(), { mode: "system" });
  for (let count = faults.length; count > 0; count--) {
    await rejects(encryption.find(), /CANNOT_CHECK/);
  }
  ok(await encryption.find());
});
