import assert from "node:assert/strict";
import {
  type CapabilityFields,
  hasCapability,
  ownCapabilities,
  requireCapability,
} from "./capabilities.ts";
import type { ProblemError } from "./problem.ts";

const capabilitiesOf = (host: CapabilityFields) =>
  ownCapabilities.capabilities!.filter((name) => hasCapability(host, name as never)).join(" ");

Deno.test("the capabilities of the three 0.1.0 releases follow from their separate fields", () => {
  const second = { contracts: [1, 2], brings: "sha256:0", runs: true, ejects: true } as const;
  const third = { ...second, mirrors: true, surges: true, folders: true, confines: false } as const;
  assert.equal(capabilitiesOf({}), "");
  assert.equal(capabilitiesOf(second), "data-retention eject jobs runs");
  assert.equal(
    capabilitiesOf(third),
    "confinement data-retention eject folders host-checks jobs mirror runs start-first",
  );
});

Deno.test("an agent still writes the fields that 0.1.0 reads", () => {
  const { capabilities: _, ...fields } = ownCapabilities;
  assert.deepEqual(fields, {
    runs: true,
    ejects: true,
    mirrors: true,
    surges: true,
    folders: true,
  });
});

Deno.test("requireCapability() reads the host's list, and names the host, its version and the effect", () => {
  const host = { name: "h2", version: "0.2.0+abc", capabilities: ["runs", "from-a-later-version"] };
  requireCapability(host, "runs", { what: "Cannot run" });
  assert.throws(
    () => requireCapability(host, "jobs", { what: "Cannot start" }),
    ({ problem }: ProblemError) => {
      assert.deepEqual([problem.code, problem.where], ["AGENT_HOST_OLDER", { host: "h2" }]);
      assert.equal(
        problem.why,
        'The agent of host "h2" has version 0.2.0+abc, and does not support jobs',
      );
      return true;
    },
  );
});
