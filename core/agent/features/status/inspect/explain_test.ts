import assert from "node:assert/strict";
import { problem, type ProblemError } from "../../../../base/mod.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import type { ObservedItem } from "../../../../store/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { explain } from "./explain.ts";
import { findSubject } from "./find_subject.ts";
import { renderExplanation } from "./render_explanation.ts";

const clout = jsonToClout({
  format: 1,
  policies: [],
  outputs: {},
  vertexes: ["web", "single"].map((id) => ({
    ...{ id, name: id, index: 0, count: 1, types: ["t:1::Process"], edges: [] },
    properties: { exclusive: id === "single" },
  })),
});

function web(parts: Partial<Instance>): Instance {
  return {
    id: "web-0",
    vertex: "web",
    index: 0,
    host: "alpha",
    epoch: 1,
    want: "running",
    revision: 1,
    plugin: "process",
    pluginDigest: "sha256:00",
    claims: [],
    ...parts,
  };
}

function seen(phase: string, parts: Partial<ObservedItem> = {}): ObservedItem {
  return { id: "web-0", phase, since: "noon", attributes: {}, epoch: 1, revision: 1, ...parts };
}

interface Parts {
  readonly away?: readonly string[];
  readonly isDeleting?: boolean;
}

/** Returns a service with these instances and the status that each host reported. */
function service(
  instances: readonly Instance[],
  observed: Readonly<Record<string, ObservedItem>>,
  { away = [], isDeleting = false }: Parts = {},
): ServiceState {
  const template = {
    namespace: "a",
    kind: "template",
    name: "t",
    digest: "d",
    entry: "e",
  } as const;
  const document = { generation: 2, epoch: 1, writer: { host: "alpha", boot: "b" } };
  const spec = {
    template,
    inputs: {},
    plugins: {},
    asked: { at: "noon", by: "me" },
    ...(isDeleting && { deleting: true as const }),
  };
  return {
    ref: { namespace: "team-a", service: "shop" },
    asked: { ...document, spec } as unknown as ServiceState["asked"],
    graph: {
      ...document,
      spec: { serviceGeneration: 2, clout, instances },
    } as unknown as ServiceState["graph"],
    instances,
    observed: new Map(
      Object.entries(observed).map(([host, item]) => [
        host,
        { acted: 2, items: [item], removed: [] },
      ]),
    ),
    away: new Set(away),
  };
}

function why(name: string, state: ServiceState, refused: Parameters<typeof explain>[2] = []) {
  return renderExplanation(explain(findSubject(name, [state]), [], refused), state);
}

const moving = [
  web({ want: "absent", handsOver: true }),
  web({ host: "bravo", epoch: 2 }),
];

Deno.test("explain() follows a moving instance to its unready replacement, and does not suggest deletion", () => {
  const state = service(moving, {
    alpha: seen("ready"),
    bravo: seen("starting", {
      epoch: 2,
      why: "its health check failed: 127.0.0.1:80: refused",
      code: "AGENT_UNHEALTHY",
    }),
  });
  const { lines, fix } = why("shop", state);
  assert.match(lines[1], /web-0 is not removed from host "alpha" yet$/);
  assert.match(lines[2], /web-0 is starting since noon: its health check failed/);
  assert.equal(
    fix,
    "See its log: khutulun service logs team-a/shop web-0. If it hangs: " +
      "khutulun service restart team-a/shop web-0",
  );
});

Deno.test("explain() lets a live host remove an old instance, regardless of the replacement's status", () => {
  const state = service(moving, {
    alpha: seen("failed", { why: "Cannot stop it" }),
    bravo: seen("ready", { epoch: 2, why: "never said of the other" }),
  });
  const { lines, fix } = why("shop", state);
  assert.match(lines[1], /yet: cannot stop it$/);
  assert.equal(fix, "Fix the problem above; the agent tries again automatically");
  const isWell = service(moving, { alpha: seen("ready"), bravo: seen("ready", { epoch: 2 }) });
  assert.match(why("shop", isWell).fix!, /^Wait: host "alpha" removes the instance automatically/);
});

Deno.test("the first line of an explanation agrees with the service's phase", () => {
  const ready = service([web({})], { alpha: seen("ready") });
  assert.match(why("shop", ready).lines[0], /is up to date: all instances are ready$/);
  const observed = new Map([["alpha", { acted: 1, items: [seen("ready")], removed: [] }]]);
  const { phase, lines } = why("shop", { ...ready, observed });
  assert.equal(phase, "working");
  assert.match(
    lines[0],
    /in their desired state, but host "alpha" has not completed the newest change yet$/,
  );
  const lost = service([web({})], { alpha: seen("ready") }, { away: ["alpha"] });
  assert.match(why("shop", lost).lines[0], /^1 of 1 instances of "team-a\/shop" are not ready$/);
});

Deno.test("explain() suggests --forget for a deletion that waits for a dead host", () => {
  const state = service([web({ want: "absent" })], { alpha: seen("ready") }, {
    away: ["alpha"],
    isDeleting: true,
  });
  assert.equal(
    why("shop", state).fix,
    `If host "alpha" will not return: khutulun service delete team-a/shop --forget alpha`,
  );
});

Deno.test("explain() lists resource limits that the host does not enforce", () => {
  const attributes = { idle_limits: { memory_limit: "systemd does not run there" } };
  const { lines } = why("shop/web-0", service([web({})], { alpha: seen("ready", { attributes }) }));
  assert.deepEqual(lines.slice(1), [
    `The limit "memory_limit" has no effect on host "alpha": systemd does not run there`,
  ]);
});

Deno.test("explain() warns of container volumes whose data is lost at each restart", () => {
  const attributes = { unkept: ["/data"] };
  const state = service([web({})], { alpha: seen("ready", { attributes }) });
  assert.match(
    why("shop/web-0", state).lines[1],
    /^Data that the instance writes to "\/data" is lost at each restart/,
  );
  assert.match(
    why("shop", state).lines[1],
    /^Data that "web" writes to "\/data" is lost at each restart/,
  );
});

Deno.test("explain() suggests waiting for an instance that is pending or queued for an update", () => {
  const fix = (item: ObservedItem) => why("shop/web-0", service([web({})], { alpha: item })).fix;
  assert.match(fix(seen("pending", { why: "it waits" }))!, /^Wait: the agent starts the instance/);
  assert.match(
    fix(seen("ready", { outdated: "the rolling update is waiting: web-1 is not ready" }))!,
    /^Wait: the rolling update has not reached this instance\. .*khutulun why team-a\/shop$/,
  );
});

Deno.test("explain() suggests `host lost` for an exclusive instance whose previous host is unreachable", () => {
  const before = web({ vertex: "single", want: "absent" });
  const item = seen("pending", {
    epoch: 2,
    why:
      `it is exclusive, and host "alpha" may still run it: it starts once that host has stopped it`,
  });
  const instances = [before, web({ vertex: "single", host: "bravo", epoch: 2 })];
  const fix = (away: string[]) => why("web-0", service(instances, { bravo: item }, { away })).fix;
  assert.match(fix(["alpha"])!, /is off, then: khutulun host lost alpha --confirm$/);
  assert.match(fix([])!, /^Wait/);
});

Deno.test("explain() suggests a restart command for an instance that reached its restart limit", () => {
  const fix = "Fix the error in its log, then run: khutulun service restart team-a/shop web-0";
  const item = seen("failed", { why: "its policy says so", code: "AGENT_RESTART_LIMIT", fix });
  assert.equal(why("web-0", service([web({})], { alpha: item })).fix, fix);
});

Deno.test("explain() chooses the fix by problem code, not by the text of the program's output", () => {
  for (
    const said of [
      "the replica is not on the host yet",
      "the health check of the other is late",
      "it is exclusive, and host x has it",
      "The data of shop is missing",
      "web-0 is lost: it is not started again",
    ]
  ) {
    const item = seen("failed", { why: said, code: "AGENT_PROCESS_DIED" });
    const { fix } = why("web-0", service([web({})], { alpha: item }));
    assert.match(fix!, /^Fix the problem above: the agent tries again automatically/, said);
  }
});

Deno.test("explain() shows only the placement failure of the requested instance", () => {
  const state = service([web({})], { alpha: seen("ready") }, { away: ["alpha"] });
  const refused = ["web-0", "db-0"].map((id) =>
    problem("PLAN_REFUSED", {
      what: `Cannot place instance "${id}"`,
      where: { subject: id },
      why: "It is cordoned",
      fix: `Make room for ${id}`,
    })
  );
  const { lines, fix } = why("web-0", state, refused);
  assert.match(lines[0], /is lost: host "alpha" is down/);
  assert.deepEqual(lines.slice(1), [`Cannot place instance "web-0": it is cordoned`]);
  assert.equal(fix, "Make room for web-0");
});

Deno.test("the fix for an ambiguous instance name includes the namespace", () => {
  const shop = service([web({})], {});
  const wiki = { ...shop, ref: { ...shop.ref, service: "wiki" } };
  assert.throws(
    () => findSubject("web-0", [shop, wiki]),
    ({ problem }: ProblemError) => problem.fix!.endsWith("khutulun why team-a/shop/web-0"),
  );
});
