import assert from "node:assert/strict";
import { graph, host, plan } from "../_shop.ts";
import type { Effect, Step } from "../steps/step.ts";
import { withImpliedChanges } from "./implied_changes.ts";

const shop = graph({ db: {}, web: { to: { connection: "db" } }, job: {} });
const before = plan(shop, [host("a"), host("b")]);

function step(item: string, gate: "start" | undefined, effect: Effect): Step {
  const rest = { why: "", needs: [], owns: [], timeoutMs: 1 };
  return {
    key: `${item} ${JSON.stringify(effect)}`,
    item,
    do: effect,
    ...gate && { gate },
    ...rest,
  };
}

const write: Effect = { write: { path: "/unit", mode: "0644", text: "" } };
const start: Effect = { exec: { argv: ["start"] } };

Deno.test("withImpliedChanges() reports the restart of an instance whose definition is unchanged, with the cause", () => {
  const hosts = before.instances.map((each) =>
    each.id === "db-0" ? { ...each, host: "gone" } : each
  );
  const after = plan(shop, [host("a"), host("b")], { before: { clout: shop, instances: hosts } });
  const steps = [
    step("web-0", undefined, write),
    step("web-0", "start", start),
    step("job-0", undefined, write),
    step("job-0", "start", start),
  ];
  const told = withImpliedChanges(after, [{ steps }], shop);
  assert.deepEqual(
    told.map(({ id, change, reasons }) => [id, change, reasons[0]]),
    [
      ["db-0", "move", `host "gone" no longer exists`],
      ["job-0", "update", "its files on the host change"],
      ["web-0", "update", "db-0, which it uses, moves"],
    ],
  );
});

Deno.test("withImpliedChanges() reports no change for an instance that is not restarted", () => {
  const again = plan(shop, [host("a"), host("b")], {
    before: { clout: shop, instances: before.instances },
  });
  const steps = [step("web-0", undefined, write)];
  assert.equal(withImpliedChanges(again, [{ steps }], shop), again.changes);
  const [, job] = withImpliedChanges(again, [{ steps: [step("job-0", "start", start)] }], shop);
  assert.deepEqual(job.reasons, ["it is started on its host"]);
});

Deno.test("withImpliedChanges() reports a scheduled job whose files change, although the job does not start", () => {
  const clout = graph({ clean: { properties: { schedule: "daily" } } });
  const { instances } = plan(clout, [host("a")]);
  const again = plan(clout, [host("a")], { before: { clout, instances } });
  const [job] = withImpliedChanges(again, [{ steps: [step("clean-0", undefined, write)] }], clout);
  assert.deepEqual([job.change, job.reasons], ["update", ["its files on the host change"]]);
});
