import { deepEqual, match } from "node:assert/strict";
import { item, relation } from "../../../../tests/support/plugins/plugin_requests.ts";
import type { Step } from "../../../plan/mod.ts";
import { FileError, type Files } from "../../../ports/mod.ts";
import { unwritableDirectories } from "./unwritable_directories.ts";

const items = [
  item({
    id: "data-0",
    types: ["org.khutulun:1.0::Directory"],
    attributes: { path: "/data/shop" },
  }),
  item({
    id: "app-0",
    types: ["1.1::Process", "1.0::Process", "1.0::Workload"].map((each) => `org.khutulun:${each}`),
    properties: { run_as: "service", user: "khutulun-70001", user_id: 70_001 },
    relations: [relation({ other: { id: "data-0" } })],
  }),
];

Deno.test("the plan warns about a directory that cannot be examined, but not about a missing directory", async () => {
  const warnings = (stat: Files["stat"]) =>
    unwritableDirectories({ files: { stat } as Files, host: "a" }, items, { vertexes: new Map() }, [
      { item: "app-0" } as Step,
    ]);
  deepEqual(await warnings(() => Promise.resolve(undefined)), []);
  const [first, ...more] = await warnings((path) =>
    Promise.reject(new FileError("EIO", "stat", path))
  );
  match(`${first.severity} ${first.why}`, /^warning EIO.*\/data\/shop/);
  deepEqual(more, []);
});
