import { equal, notEqual } from "node:assert/strict";
import type { Value } from "../../../../clout/mod.ts";
import { jobVersion } from "./job_version.ts";

const versionOf = (properties: Readonly<Record<string, Value>>) =>
  jobVersion({ properties: new Map(Object.entries(properties)), artifacts: new Map() }, () => "");

Deno.test("a job's version depends on its command, but not on its schedule, retries or empty properties", () => {
  const job = versionOf({ command: ["migrate"], schedule: "once" });
  equal(versionOf({ command: ["migrate"], schedule: "once", later: false }), job);
  equal(versionOf({ command: ["migrate"], schedule: "once", more: new Map(), others: [] }), job);
  equal(versionOf({ command: ["migrate"], schedule: "by-hand", retries: 3n }), job);
  notEqual(versionOf({ command: ["migrate", "--all"], schedule: "once" }), job);
});
