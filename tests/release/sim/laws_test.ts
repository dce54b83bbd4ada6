import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { run } from "../../lab/command.ts";

const script = fileURLToPath(new URL("../../laws/laws.ts", import.meta.url));

Deno.test("the fixed seeds after those of the merge check keep the laws in the simulator", async () => {
  const args = ["--seed", "5", "--cases", "16", "--shrink", "0"];
  const { exit, stdout, stderr } = await run([Deno.execPath(), "run", "-A", script, ...args], {
    timeoutMs: 18 * 60_000,
  });
  assert.equal(exit, 0, `${stdout}${stderr}`);
});
