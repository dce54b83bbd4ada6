import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { run } from "../../lab/command.ts";
import { testWith } from "../../support/needs.ts";

const script = fileURLToPath(new URL("../../laws/laws.ts", import.meta.url));
const timeoutMs = 18 * 60_000;

testWith(["lab"], "generated services keep the laws on lab hosts", async () => {
  const args = ["--lab", "--seed", "1", "--cases", "12", "--shrink", "0"];
  const { exit, stdout, stderr } = await run([Deno.execPath(), "run", "-A", script, ...args], {
    timeoutMs,
  });
  assert.equal(exit, 0, `${stdout}${stderr}`);
});
