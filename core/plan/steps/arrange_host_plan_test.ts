import assert from "node:assert/strict";
import { arrangeHostPlan } from "./arrange_host_plan.ts";
import { planDigest } from "../service/plan_digest.ts";
import type { Released, Replaced } from "./removal_order.ts";
import type { Wait } from "../service/service_plan.ts";
import type { Step } from "./step.ts";

const ref = { namespace: "default", service: "shop" };

/**
 * Parses a step. `web-0: start web [start] < reload` is the step "start web" of web-0, with the gate `start`, which
 * needs the step "reload". Pulls and scripts are long-running.
 */
function step(line: string): Step {
  const [, item, key, gate, needs] = line.match(/^(\S+): ([^<[]+?)(?: \[(\w+)\])?(?: < (.*))?$/)!;
  return {
    key,
    item,
    why: key,
    needs: needs?.split(", ") ?? [],
    owns: [],
    timeoutMs: 1_000,
    ...(gate && { gate: gate as "start" | "stop" }),
    do: { exec: { argv: key.split(" "), ...(/^(pull|script) /.test(key) && { lasting: true }) } },
  };
}

function arrange(
  lines: string[],
  waits: Wait[] = [],
  released?: Released,
  replaced?: Replaced,
) {
  const steps = lines.map(step);
  return arrangeHostPlan(
    { host: "a", ref, steps, waits, later: [], problems: [] },
    released,
    replaced,
  );
}

function check(lines: string[], waits: Wait[], expected: string[]): void {
  const plan = arrange(lines, waits);
  assert.deepEqual(plan.problems, []);
  assert.deepEqual(plan.steps.map(({ key }) => key), expected);
}

Deno.test("arrangeHostPlan() merges steps with the same key and combines their dependencies", () => {
  const lines = [
    "web-0: write web",
    "web-0: reload < write web",
    "web-0: start web < reload",
    "api-0: write api",
    "api-0: reload < write api",
    "api-0: start api < reload",
  ];
  check(lines, [], ["write web", "write api", "reload", "start web", "start api"]);
  const reload = arrange(lines).steps.find(({ key }) => key === "reload")!;
  assert.deepEqual(reload.needs, ["write web", "write api"]);
});

Deno.test("arrangeHostPlan() starts dependencies before their dependents", () => {
  check(
    ["client-0: start client [start]", "web-0: write web", "web-0: start web [start] < write web"],
    [{ item: "client-0", gate: "start", for: ["web-0"] }],
    ["write web", "start web", "start client"],
  );
});

Deno.test("arrangeHostPlan() stops items in reverse dependency order, although they share a reload step", () => {
  check(
    [
      "web-0: stop web [stop]",
      "web-0: remove web < stop web",
      "web-0: reload < remove web",
      "client-0: stop client [stop]",
      "client-0: remove client < stop client",
      "client-0: reload < remove client",
    ],
    [{ item: "web-0", gate: "stop", for: ["client-0"] }],
    ["stop client", "stop web", "remove web", "remove client", "reload"],
  );
});

Deno.test("arrangeHostPlan() does not delay a stop for the cleanup steps of another item", () => {
  const removal = (item: string) => [
    `${item}: stop ${item} [stop]`,
    `${item}: remove ${item} < stop ${item}`,
    `${item}: reload < remove ${item}`,
    `${item}: forget ${item} < reload`,
  ];
  check(
    [...removal("web-0"), ...removal("client-0")],
    [{ item: "web-0", gate: "stop", for: ["client-0"] }],
    [
      ...["stop client-0", "stop web-0", "remove web-0", "remove client-0"],
      ...["reload", "forget web-0", "forget client-0"],
    ],
  );
});

Deno.test("arrangeHostPlan() repeats a shared step that would otherwise create a cycle", () => {
  const removal = (item: string) => [
    `${item}: stop ${item} [stop]`,
    `${item}: reload < stop ${item}`,
    `${item}: script ${item} [stop] < reload`,
  ];
  check(
    ["db", "a", "b"].flatMap(removal),
    [{ item: "db", gate: "stop", for: ["a", "b"] }],
    [
      ...["stop a", "stop b", "reload, round 1", "script a", "script b"],
      ...["stop db", "reload, round 2", "script db"],
    ],
  );
});

Deno.test("arrangeHostPlan() removes a resource only after its former users have restarted", () => {
  const lines = [
    "data-0: set aside data [stop]",
    "old-0: stop old [stop]",
    "disk-0: unmount disk [stop]",
    "db-0: stop db [start]",
    "db-0: start db [start] < stop db, unmount disk",
  ];
  const released = { items: new Set(["data-0", "disk-0"]), users: new Set(["db-0"]) };
  const { problems, steps } = arrange(lines, [], released);
  assert.deepEqual(problems, []);
  assert.deepEqual(steps.map(({ key, needs }) => [key, ...needs]), [
    ["stop old"],
    ["unmount disk"],
    ["stop db"],
    ["start db", "stop db", "unmount disk"],
    ["set aside data", "stop db", "start db"],
  ]);
});

const replaced = {
  going: new Set(["old-0", "port-0"]),
  programs: new Set(["old-0"]),
  coming: new Set(["new-0", "disk-0"]),
};

function checkReplacing(lines: string[], expected: string[][], waits: Wait[] = []): void {
  const { problems, steps } = arrange(lines, waits, undefined, replaced);
  assert.deepEqual(problems, []);
  assert.deepEqual(steps.map(({ key, needs }) => [key, ...needs]), expected);
}

Deno.test("arrangeHostPlan() pulls images, then stops removed programs, then starts new programs", () => {
  checkReplacing([
    "port-0: close port",
    "old-0: stop old [stop]",
    "old-0: remove old < stop old",
    "new-0: write new",
    "new-0: pull new",
    "new-0: start new [start] < write new, pull new",
    "web-0: pull web",
    "web-0: restart web [start] < pull web",
  ], [
    ["write new"],
    ["pull new"],
    ["pull web"],
    ["close port", "pull new", "pull web"],
    ["stop old", "pull new", "pull web"],
    ["remove old", "stop old", "pull new", "pull web"],
    ["start new", "write new", "pull new", "stop old"],
    ["restart web", "pull web"],
  ]);
});

Deno.test("arrangeHostPlan() does not delay a step that an image pull depends on", () => {
  checkReplacing([
    "old-0: stop old [stop]",
    "disk-0: mount disk [start]",
    "new-0: pull new < mount disk",
    "new-0: start new [start] < pull new",
  ], [
    ["mount disk"],
    ["pull new", "mount disk"],
    ["stop old", "pull new"],
    ["start new", "pull new", "stop old"],
  ]);
  checkReplacing(["old-0: stop old [stop]", "new-0: pull new < stop old"], [
    ["stop old"],
    ["pull new", "stop old"],
  ]);
});

Deno.test("arrangeHostPlan() stops removed programs before starting new programs, even with a long-running script", () => {
  checkReplacing(
    [
      "tables-0: script tables [start]",
      "new-0: start new [start]",
      "old-0: stop old [stop]",
    ],
    [["stop old"], ["start new", "stop old"], ["script tables"]],
    [{ item: "tables-0", gate: "start", for: ["new-0"] }],
  );
});

Deno.test("arrangeHostPlan() omits the steps in a cycle and reports them", () => {
  const plan = arrange(
    ["a-0: start a [start]", "b-0: start b [start]", "c-0: start c"],
    [{ item: "a-0", gate: "start", for: ["b-0"] }, { item: "b-0", gate: "start", for: ["a-0"] }],
  );
  assert.deepEqual(plan.steps.map(({ key }) => key), ["start c"]);
  assert.equal(plan.problems[0].code, "PLAN_STEP_CYCLE");
  assert.match(plan.problems[0].why!, /start a → start b → start a/);
});

Deno.test("arrangeHostPlan() reports different steps with the same key, and missing dependencies", () => {
  const other = { ...step("b-0: reload"), do: { remove: { path: "/x" } } };
  const parts = { host: "a", ref, waits: [], later: [], problems: [] };
  const { problems } = arrangeHostPlan({ ...parts, steps: [step("a-0: reload"), other] });
  assert.match(problems[0].what, /"reload" of "a-0" and of "b-0"/);
  assert.match(arrange(["a-0: start < nothing"]).problems[0].why!, /needs step "nothing"/);
});

Deno.test("planDigest() changes with a plan's effects, but not with its descriptions", () => {
  const saved = {
    service: { ref, baseGeneration: 1, instances: [], changes: [], problems: [] },
    hosts: [arrange(["a-0: start a", "b-0: start b"])],
  };
  const words = { ...saved, hosts: [{ ...saved.hosts[0], later: [{ item: "x", why: "y" }] }] };
  assert.equal(planDigest(saved), planDigest(words));
  const others = [
    { ...saved, service: { ...saved.service, baseGeneration: 2 } },
    { ...saved, hosts: [arrange(["b-0: start b", "c-0: start c"])] },
    { ...saved, hosts: [arrange(["b-0: start b", "a-0: start a"])] },
  ];
  for (const other of others) assert.notEqual(planDigest(saved), planDigest(other));
});

Deno.test("arrangeHostPlan() records all items that request the removal of the same shared resource", () => {
  const [one, two] = ["web-0", "api-0"].map((item): Step => ({
    ...step(`${item}: remove image`),
    sole: "other:image:web",
  }));
  const parts = { host: "a", ref, waits: [], later: [], problems: [] };
  const { steps } = arrangeHostPlan({ ...parts, steps: [one, two] });
  assert.deepEqual(steps, [{ ...one, besides: ["api-0"] }]);
  const other = { ...two, sole: undefined };
  const { problems } = arrangeHostPlan({ ...parts, steps: [one, other] });
  assert.deepEqual(problems.map(({ code }) => code), ["PLAN_STEP_CONFLICT"]);
});

Deno.test("a sole removal follows the step with which another item takes over the resource", () => {
  const folder = "directory:/srv/release";
  const steps: Step[] = [
    { ...step("old-0: remove folder"), sole: folder },
    { ...step("new-0: use folder"), owns: [folder] },
  ];
  const plan = arrangeHostPlan({ host: "a", ref, steps, waits: [], later: [], problems: [] });
  assert.deepEqual(plan.steps.map(({ key, needs }) => [key, needs]), [
    ["use folder", []],
    ["remove folder", ["use folder"]],
  ]);
});
