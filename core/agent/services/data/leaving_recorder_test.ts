import { deepEqual } from "node:assert/strict";
import type { Step } from "../../../plan/mod.ts";
import type { DataDirectorySpec } from "../../../store/mod.ts";
import { leavingRecorder } from "./leaving_recorder.ts";

Deno.test("leavingRecorder() records every removed directory if steps run concurrently", async () => {
  const marks: readonly DataDirectorySpec[] = ["/a", "/b", "/c"].map((
    path,
  ) => ({ path } as DataDirectorySpec));
  let stored = { marks };
  const document = {
    read: () => Promise.resolve(stored),
    write: (spec: typeof stored) => Promise.resolve(void (stored = spec)),
    remove: () => Promise.resolve(),
  };
  const record = leavingRecorder({ marks: () => document }, { namespace: "n", service: "s" });
  await Promise.all(["/a", "/b"].map((path) => record({ do: { remove: { path } } } as Step)));
  deepEqual(stored.marks.map(({ leaves }) => leaves), [true, true, undefined]);
});
