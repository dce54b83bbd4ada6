import { deepEqual, equal, rejects } from "node:assert/strict";
import { runProgram, withScratch } from "../../core/platform/terminal/local_work.ts";

Deno.test({
  name: "runProgram() keeps all of a program's output, and reports a missing program",
  // The unlinked output file stays open until the process exits.
  sanitizeResources: false,
  async fn() {
    const run = await runProgram(
      ["sh", "-c", "head -c 100000 /dev/zero; echo end; exit 3"],
      () => {},
    );
    deepEqual([run!.exit, run!.sizeBytes], [3, 100_004]);
    equal(new TextDecoder().decode(await run!.readPart(100_000, 10)), "end\n");
    equal(await runProgram(["/no/such/program"], () => {}), undefined);
  },
});

Deno.test("withScratch() removes its directory after a failure", async () => {
  let path = "";
  await rejects(
    withScratch(undefined, (scratch) => {
      path = scratch.path;
      scratch.append("a/b", new Uint8Array(1), 0o600);
      return Promise.reject(new Error("failed"));
    }),
    /failed/,
  );
  await rejects(Deno.stat(path), Deno.errors.NotFound);
});
