import assert from "node:assert/strict";
import { Ledger } from "./release_ledger.ts";

Deno.test("a ledger reports the latest attempt of each part, also after a truncated write", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const path = `${folder}/release/commit.jsonl`;
    const ledger = new Ledger(path);
    assert.deepEqual(ledger.statusOf(["a"]), [{ part: "a", state: "not run", failures: 0 }]);
    ledger.record({ part: "a", hasPassed: false, seconds: 1 });
    ledger.record({ part: "b", hasPassed: false, seconds: 2 });
    await Deno.writeTextFile(path, '\n{"part":"c","hasPassed":tr', { append: true });
    ledger.record({ part: "a", hasPassed: true, seconds: 3 });
    assert.deepEqual(new Ledger(path).statusOf(["a", "b", "c"]), [
      { part: "a", state: "passed", seconds: 3, failures: 1 },
      { part: "b", state: "failed", seconds: 2, failures: 1 },
      { part: "c", state: "not run", failures: 0 },
    ]);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
