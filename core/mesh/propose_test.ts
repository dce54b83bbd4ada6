import assert from "node:assert/strict";
import type { Json, JsonObject } from "../base/mod.ts";
import type { PastChange } from "./input_rate_limit.ts";
import { decide, type Decision, type Proposal, type ProposedService } from "./propose.ts";

const scaler = { by: "shop/scaler-0", template: "scaler" };

const shop: ProposedService = {
  generation: 14,
  inputs: { copies: 2, primary: 0, sites: ["ada", "bob"] },
  controls: [
    {
      policy: "scaling",
      templates: ["scaler"],
      inputs: ["copies", "sites"],
      services: [],
      everyMs: 30_000,
    },
    {
      policy: "switching",
      templates: ["failover"],
      inputs: ["primary"],
      services: [],
      everyMs: 10_000,
    },
  ],
  changes: new Map(),
};

function propose(inputs: JsonObject, seen: JsonObject, parts: Partial<Proposal> = {}): Proposal {
  return { inputs, if: seen, why: "the load is 1.9", ...parts };
}

/** Summarises a decision as the change, or as the problem code with its details. */
function inShort(decision: Decision): Json {
  if ("change" in decision) return decision.change;
  const { problem, inputs, retryAfterMs } = decision;
  assert.ok(problem.fix, "it says what to do");
  return [problem.code, inputs ?? retryAfterMs ?? problem.why ?? problem.what];
}

function check(proposal: Proposal, expected: Json, service: Partial<ProposedService> = {}): void {
  assert.deepEqual(inShort(decide(proposal, scaler, { ...shop, ...service })), expected);
}

Deno.test("decide() allows an instance to change only the inputs in its Control policy", () => {
  check(propose({ copies: 3 }, { copies: 2 }), { copies: 3 });
  const primary = `No Control policy grants this input to "scaler"`;
  check(propose({ primary: 1 }, { primary: 0 }), ["MESH_NOT_ALLOWED", primary]);
  // An allowed input does not authorise another input, and the refusal reveals no values.
  check(propose({ copies: 3, primary: 1 }, { copies: 9, primary: 9 }), [
    "MESH_NOT_ALLOWED",
    primary,
  ]);
  check(propose({ primary: 0 }, { primary: 0 }), ["MESH_NOT_ALLOWED", primary]);
  for (const name of ["__proto__", "constructor", "copie"]) {
    const inputs = JSON.parse(`{"${name}": 1}`);
    assert.deepEqual(decide(propose(inputs, inputs), scaler, shop), {
      problem: {
        code: "MESH_NOT_ALLOWED",
        severity: "error",
        what: `Cannot change input "${name}"`,
        why: primary,
        fix: `Name "${name}" in the inputs of a Control policy whose target is "scaler"`,
      },
    });
  }
});

Deno.test("decide() reports a conflict with the current values if the expected values are outdated", () => {
  check(propose({ copies: 4 }, { copies: 1 }), ["MESH_CONFLICT", { copies: 2 }]);
  check(propose({ copies: 4 }, { copies: 2, primary: 1 }), ["MESH_CONFLICT", { primary: 0 }]);
  check(propose({ copies: 4 }, { copies: 2, primary: 0 }), { copies: 4 });
  check(propose({ sites: ["ada"] }, { sites: ["bob", "ada"] }), [
    "MESH_CONFLICT",
    { sites: ["ada", "bob"] },
  ]);
  check(propose({ sites: ["ada"] }, { sites: ["ada", "bob"] }), { sites: ["ada"] });
  check(propose({ copies: "4" }, { copies: "2" }), { copies: "4" }); // Shell scripts send only strings.
  check(propose({ copies: 4 }, { copies: 2 }, { generation: 14 }), { copies: 4 });
  check(propose({ copies: 4 }, { copies: 2 }, { generation: 13 }), [
    "MESH_CONFLICT",
    "Cannot apply the proposal: the service is at generation 14, not 13",
  ]);
  const { copies: _, ...inputs } = shop.inputs;
  check(propose({ copies: 4 }, { copies: null }), { copies: 4 }, { inputs });
});

Deno.test("decide() accepts a retried proposal with an empty change", () => {
  check(propose({ copies: 2 }, { copies: 2 }), {});
  const changes = new Map([["copies", [change(1, 2, scaler.by, 0)]]]);
  check(propose({ copies: 2 }, { copies: 1 }, { generation: 13 }), {}, { changes });
  check(propose({ copies: 2, sites: [] }, { copies: 1, sites: ["ada", "bob"] }), { sites: [] });
});

Deno.test("decide() rejects an incomplete proposal", () => {
  const wrong = (proposal: Proposal, why: string) => check(proposal, ["MESH_BAD_REQUEST", why]);
  wrong(propose({}, {}), `"inputs" is empty`);
  wrong(propose({ copies: 3 }, {}), `"if" does not contain the current value of "copies"`);
  wrong(propose({ copies: 3 }, { copies: 2 }, { why: " " }), `"why" is empty`);
  wrong(
    propose({ copies: 3 }, { copies: 2 }, { why: "x".repeat(201) }),
    `"why" has more than 200 characters`,
  );
});

const ada = "admin:ada";

function change(from: Json, to: Json, by: string, agoS: number): PastChange {
  return { from, to, by, ageMs: agoS * 1_000, ...(by !== ada && { isProposed: true }) };
}

Deno.test("decide() allows one change of an input per `every` interval, across all programs", () => {
  const up = propose({ copies: 3 }, { copies: 2 });
  const after = (...changes: PastChange[]) => ({ changes: new Map([["copies", changes]]) });
  check(up, ["MESH_TOO_SOON", 12_000], after(change(1, 2, scaler.by, 18)));
  check(up, ["MESH_TOO_SOON", 12_000], after(change(1, 2, "shop/other-0", 18)));
  check(up, { copies: 3 }, after(change(1, 2, scaler.by, 30)));
  check(propose({ sites: [] }, { sites: ["ada", "bob"] }), { sites: [] }, {
    changes: new Map([["copies", [change(1, 2, scaler.by, 18)]]]),
  });
  // A single writer may scale up and down without a backoff.
  const own = [change(2, 3, scaler.by, 60), change(3, 2, scaler.by, 30)];
  check(up, { copies: 3 }, after(...own));
  // The longest interval among the policies that list the input applies.
  const slow = {
    policy: "slow",
    templates: ["other"],
    inputs: ["copies"],
    services: [],
    everyMs: 60_000,
  };
  check(up, ["MESH_TOO_SOON", 30_000], {
    ...after(change(1, 2, scaler.by, 30)),
    controls: [...shop.controls, slow],
  });
});

Deno.test("decide() resets the rate limit after a change by a user", () => {
  const up = propose({ copies: 3 }, { copies: 2 });
  const after = (...changes: PastChange[]) => ({ changes: new Map([["copies", changes]]) });
  const fight = [1, 2, 3, 4].map((at) =>
    at % 2 === 0 ? change(2, 3, scaler.by, 50 - at) : change(3, 2, "shop/rival-0", 50 - at)
  );
  check(up, { copies: 3 }, after(...fight, change(3, 2, ada, 1)));
  // The limit applies again after the program's next change, and after a rollback.
  check(up, ["MESH_TOO_SOON", 29_000], after(change(3, 2, ada, 2), change(2, 2, scaler.by, 1)));
  const { isProposed: _, ...undone } = change(3, 2, "alpha", 1);
  check(up, ["MESH_TOO_SOON", 119_000], after({ ...undone, isRolledBack: true }));
});

Deno.test("decide() names the programs that keep reverting each other's changes", () => {
  const changes = new Map([["copies", [
    change(2, 3, scaler.by, 300),
    change(3, 2, "shop/rival-0", 100),
  ]]]);
  const decision = decide(propose({ copies: 3 }, { copies: 2 }), scaler, { ...shop, changes });
  assert.deepEqual("problem" in decision && [decision.problem.what, decision.problem.why], [
    `Cannot change input "copies" yet: shop/rival-0 changed it 1m 40s ago`,
    "shop/scaler-0 and shop/rival-0 keep reverting each other's changes, so the minimum interval is 8m",
  ]);
});

/** Simulates controllers that each request their own value every 5 s. Returns the number of changes in each hour. */
function fight(wants: readonly Json[], everyMs: number, hours: number): number[] {
  const made: { from: Json; to: Json; by: string; atMs: number; isProposed: true }[] = [];
  let value: Json = 0;
  for (let nowMs = 0; nowMs < hours * 3_600_000; nowMs += 5_000) {
    wants.forEach((want, index) => {
      const by = `shop/rival-${index}`;
      const changes = made.slice(-8).map(({ atMs, ...each }) => ({ ...each, ageMs: nowMs - atMs }));
      const decision = decide(propose({ copies: want }, { copies: value }), { ...scaler, by }, {
        ...shop,
        inputs: { copies: value },
        controls: [{
          policy: "all",
          templates: ["scaler"],
          inputs: ["copies"],
          services: [],
          everyMs,
        }],
        changes: new Map([["copies", changes]]),
      });
      if (!("change" in decision) || decision.change.copies === undefined) return;
      made.push({ from: value, to: want, by, atMs: nowMs, isProposed: true });
      value = want;
    });
  }
  return Array.from(
    { length: hours },
    (_, hour) => made.filter(({ atMs }) => Math.floor(atMs / 3_600_000) === hour).length,
  );
}

Deno.test("two or three competing controllers cause at most 12 changes per hour, regardless of the policy", () => {
  for (const everyMs of [0, 1_000, 10_000, 30_000]) {
    for (const wants of [[1, 3], [1, 2, 3]]) {
      const changes = fight(wants, everyMs, 3);
      assert.ok(changes.every((each) => each <= 12), `${wants} every ${everyMs} ms: ${changes}`);
      assert.ok(changes.every((each) => each >= 2), `nobody is shut out for good: ${changes}`);
    }
  }
});
