import assert from "node:assert/strict";
import type { EngineContext } from "../../core/agent/engine/engine_context.ts";
import { DriftDetector } from "../../core/agent/engine/reconcile/drift.ts";
import { hostFacts } from "../support/plugins/plugin_requests.ts";
import { hostCheckPlugins } from "./host_checks.ts";

/** Runs drift checks, and returns the reconcile requests and the numbers of commands and plugin calls. */
async function check(
  owned: readonly string[],
  tables: readonly string[],
  { exit = 0, times = 1 } = {},
) {
  const result = { requests: [] as string[], commands: 0, calls: 0 };
  const ledger = {
    services: () => Promise.resolve([{ namespace: "default", service: "shop" }]),
    of: () => Promise.resolve(new Map([["sql-0", owned]])),
  };
  const run = () => {
    result.commands++;
    return Promise.resolve({ exit, stdout: tables.map((each) => `table inet ${each}\n`).join("") });
  };
  const requestReconcile = (ref: { service: string }, reason: string) =>
    result.requests.push(`${ref.service} ${reason}`);
  const context = {
    bus: { requestReconcile },
    catalog: { driftCheckers: [] },
    options: { paths: hostFacts.paths },
    own: { ledger },
    pathFaults: { report: () => Promise.resolve() },
    processes: { run },
  } as unknown as EngineContext;
  const plugins = await hostCheckPlugins(context, ["firewall"]);
  const call = plugins.call.bind(plugins);
  plugins.call = (...args) => {
    result.calls++;
    return call(...args);
  };
  const detector = new DriftDetector(context, plugins);
  for (let done = 0; done < times; done++) await detector.check(new AbortController().signal);
  return result;
}

const owned = [
  "claim:tcp/5432",
  "rule:nftables:khutulun.shop.sql-0",
  "rule:nftables:khutulun.shop.a/x2db-0",
];
const all = ["filter", "khutulun.shop.sql-0", "khutulun.shop.a/x2db-0"];

Deno.test("a removed nftables table requests a reconcile of its service", async () => {
  assert.deepEqual((await check(owned, all)).requests, []);
  assert.deepEqual((await check(owned, all.slice(0, 2))).requests, ["shop firewall"]);
  assert.deepEqual((await check(owned, [])).requests, ["shop firewall"]);
  assert.deepEqual((await check(owned, [], { exit: 1 })).requests, [], "if the probe fails");
});

Deno.test("a drift check runs the probe in every second round, and calls the plugin only if the probe's output has changed", async () => {
  assert.deepEqual(await check(owned, all, { times: 6 }), { requests: [], commands: 3, calls: 1 });
  assert.equal((await check(owned, all.slice(0, 2), { times: 6 })).requests.length, 3);
});

Deno.test("a drift check runs no command and no plugin if no port has a table", async () => {
  assert.deepEqual(await check(["claim:tcp/5432", "rule:ufw:allow 80/tcp"], []), {
    requests: [],
    commands: 0,
    calls: 0,
  });
});
