import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { run } from "../../lab/command.ts";
import { testWith } from "../../support/needs.ts";

const script = fileURLToPath(new URL("../../laws/laws.ts", import.meta.url));
const timeoutMs = 18 * 60_000;

async function checkInLab(...options) {
  const args = ["--lab", "--seed", "1", "--shrink", "0", ...options];
  const { exit, stdout, stderr } = await run([Deno.execPath(), "run", "-A", script, ...args], {
    timeoutMs,
  });
  assert.equal(exit, 0, `${stdout}${stderr}`);
}

testWith(["lab"], "generated services keep the laws on lab hosts", async () => {
  await checkInLab("--cases", "12");
});

testWith(["lab"], "plans announce the harms of generated changes on lab hosts", async () => {
  await checkInLab("--law", "surprises", "--cases", "12");
});
