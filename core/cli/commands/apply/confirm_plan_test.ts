import { deepEqual } from "node:assert/strict";
import { problem } from "../../../base/mod.ts";
import { withConfirmations } from "./confirm_plan.ts";
import type { FolderPlan, PlannedService } from "./plan_folder.ts";

/** Returns the plan from one set of services to another. Both map `NAMESPACE/NAME` to a file. */
function planOf(before: Record<string, string>, files: Record<string, string>): FolderPlan {
  const services = Object.keys({ ...before, ...files }).map((key): PlannedService => {
    const [namespace, service] = key.split("/");
    const change = !(key in files) ? "remove" : key in before ? "unchanged" : "create";
    return { ref: { namespace, service }, change, drift: [] };
  });
  const recordedFiles = Object.fromEntries(Object.entries(before).filter(([, file]) => file));
  return { name: "home", services, recorded: {}, files, recordedFiles, problems: [] };
}

const inTop = (names: string): Record<string, string> =>
  Object.fromEntries([...names].map((name) => [`default/${name}`, "top"]));

Deno.test("apply --prune needs confirmation to delete all services of a folder or file, or most services", () => {
  const cases: [Record<string, string>, Record<string, string>, RegExp?][] = [
    [inTop("a"), {}, /no longer has any service/],
    [{ ...inTop("a"), "default/b": "sub" }, inTop("a"), /"sub" is missing/],
    [{ "default/a": "", "team/b": "" }, inTop("a"), /namespace "team"/],
    [inTop("abcde"), inTop("ab"), /more than half/],
    [inTop("abcdef"), inTop("abc")],
    [inTop("ab"), inTop("a")],
    [{ "default/a": "sub" }, inTop("a")],
  ];
  for (const [before, after, why] of cases) {
    const { problems } = withConfirmations(planOf(before, after), { prune: true, isRefused: true });
    const found = problems.map((each) => [each.severity, why?.test(each.why!)]);
    deepEqual(found, why ? [["error", true]] : []);
  }
});

Deno.test("apply needs confirmation if a service would lose its data", () => {
  const problems = [problem("PLAN_DATA_EMPTY", { severity: "warning", what: "" })];
  const severities = [true, false].map((isRefused) =>
    withConfirmations({ ...planOf({}, {}), problems }, { prune: false, isRefused }).problems[0]
      .severity
  );
  deepEqual(severities, ["error", "warning"]);
});
