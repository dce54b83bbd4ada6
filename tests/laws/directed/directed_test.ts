import assert from "node:assert/strict";
import { edited, isKept } from "../cases/changes.ts";
import { candidatesFor } from "../cases/operands.ts";
import { isValid } from "../cases/rules.ts";
import { directedCases } from "./mod.ts";

Deno.test("each directed case is valid, so that none of its steps is skipped", () => {
  for (let [name, { format, nodes, steps }] of Object.entries(directedCases)) {
    assert(isValid(nodes, format), name);
    for (const step of steps) {
      const isApplicable = "edit" in step
        ? edited(nodes, step, format) !== undefined
        : candidatesFor(nodes, step.operation).includes(step.node);
      assert(isApplicable, `${name}: ${JSON.stringify(step)}`);
      if ("edit" in step && isKept(step)) nodes = edited(nodes, step, format);
    }
  }
});
