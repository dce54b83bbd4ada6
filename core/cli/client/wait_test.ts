/** Every command with `--timeout` must handle its timeout, Ctrl-C and an agent restart in the same way. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import {
  backupJob,
  fakeAgent,
  plan,
  round,
  serveInMemory,
} from "../../../tests/support/fake_agent.ts";
import { operations } from "../../api/operations.ts";
import { fail } from "../../base/mod.ts";
import { subcommandsOf } from "../parser/command_tree.ts";
import { loadRoutes } from "../routes.ts";

/** For each command: its arguments, and the operation with which it waits. */
const cases = {
  "service deploy": ["hello tiny", "follow"],
  "service update": ["hello -i a=b", "follow"],
  "service scale": ["hello web=2", "follow"],
  "service move": ["hello web-0", "watchEvents"],
  "service stop": ["hello", "follow"],
  "service start": ["hello", "follow"],
  "service restart": ["hello", "follow"],
  "service rollback": ["hello", "follow"],
  "service run": ["hello admin.backup", "followRun"],
  "service delete": ["hello", "follow"],
  "apply": ["site --yes", "follow"],
  "job run": ["hello backup --wait", "jobRuns"],
  "data restore": ["hello", "follow"],
  "certificate renew": ["hello", "certificates"],
  "cluster restore": ["", "cluster"],
  "cluster move-state": ["/new", "stateMove"],
  "secret set": ["db --restart", "follow"],
  "host drain": ["alpha", "host"],
  "host reboot": ["--yes", "reboot"],
  "adopt": ["nginx.service --yes --name hello -n other", "follow"],
  "eject": ["hello", "follow"],
};

/** The agents enforce the timeout of this command: they stop the work, so the command fails. */
const enforcedByAgents = "host reboot";

const canned = fakeAgent();
const [host, status, [event], [secret], [certificate]] = await Promise.all([
  canned.hosts.get("alpha"),
  canned.cluster(),
  canned.events({}),
  canned.trust.secrets(),
  canned.certificates.list(),
]);

/** Returns an agent whose work is incomplete until `work.isDone` is set. */
function slowAgent(work) {
  const stream = (last) =>
    async function* (...args) {
      if (work.isDone) return yield last;
      const signal = args.find((each) => each instanceof AbortSignal);
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    };
  const settled = stream({ at: event.at, kind: "settled", message: "", done: 1, total: 1 });
  const instances = [{ ...plan.service.instances[0], moves: { id: "m" } }];
  const moving = { ...plan, service: { ...plan.service, instances } };
  const certificates = () => [{ ...certificate, ...(!work.isDone && { renewing: true }) }];
  const move = { state: "/state", waiting: [], move: { to: "/new", phase: "copying" } };
  const agent = fakeAgent({
    services: {
      follow: settled,
      followRun: settled,
      move: () => ({ generation: 2, changed: true, problems: [], plan: moving }),
      outputs: () => ({}),
      list: () => [{ ...status.services[0], phase: "working" }],
    },
    watchEvents: stream({ ...event, type: "handed-over", data: { move: "m", generation: 3 } }),
    jobs: { history: () => [{ ...backupJob.last, ...(!work.isDone && { result: "running" }) }] },
    certificates: { renew: certificates, list: certificates },
    trust: { setSecret: () => ({ ...secret, outdated: [{ service: "hello", instances: ["a"] }] }) },
    hosts: { get: () => ({ ...host, placed: work.isDone ? [] : host.placed }) },
    reboots: {
      begin: ({ waitMs }) => ({ ...round, state: "running", waitMs: work.waitMs = waitMs }),
      get: () =>
        work.isDone ? round : { ...round, state: work.waitMs === 50 ? "stopped" : "running" },
    },
  });
  const stateMove = {
    get: () =>
      work.isDone ? { state: "/new", waiting: [] } : work.move ?? { state: "/state", waiting: [] },
    begin: () => work.move = move,
  };
  return { ...agent, stateMove };
}

/** Runs a command. `onWait` is called for each request of the wait, and may replace the response. */
function run(command, flags, onWait = () => {}) {
  const [args, operation] = cases[command];
  const { method, path } = operations[operation];
  const waitPath = new RegExp(`^${path.replaceAll(/:\w+|\{\w+\}/g, "[^/]+")}(\\?|$)`);
  const listeners = [];
  const work = { press: () => listeners.forEach((each) => each()) };
  const served = serveInMemory(slowAgent(work));
  return runInMemory(`${command} ${args} ${flags}`.trim().split(/ +/), {
    connection: {
      ...served,
      async fetch(address, init) {
        const isWait = init.method === method && waitPath.test(address) &&
          (operation !== "stateMove" || work.move);
        return isWait && onWait(work) || await served.fetch(address, init);
      },
    },
    interrupt: (press) => listeners.push(press),
    files: { "site/services.yaml": "{ name: home, services: { shop: { template: tiny } } }" },
    stdin: "sesame",
    restoreState: () => ({ cluster: "test", state: "/state", backup: "b", isUnit: true }),
  });
}

/** The commands run concurrently, because the pauses of the wait take real time. */
async function checkAll(check) {
  const results = await Promise.allSettled(Object.keys(cases).map(check));
  const failures = results.flatMap(({ reason }, at) =>
    reason ? [`${Object.keys(cases)[at]}: ${reason.message}`] : []
  );
  equal(failures.length, 0, failures.join("\n"));
}

Deno.test("every command with --timeout has a case in this test", async () => {
  const find = (target, words) =>
    target.parameters?.flags?.timeout
      ? [words.join(" ")]
      : subcommandsOf(target).flatMap((each) => find(each.target, [...words, each.name]));
  deepEqual(find(await loadRoutes(), []).sort(), Object.keys(cases).sort());
});

Deno.test("every wait exits with 7 after --timeout", () =>
  checkAll(async (command) => {
    const { code, stderr } = await run(command, "--timeout 50ms");
    equal(code, command === enforcedByAgents ? 1 : 7, `${code}: ${stderr}`);
    match(stderr, command === enforcedByAgents ? /AGENT_REBOOT/ : /CLI_TIMEOUT\n.* after 50ms\n/);
  }));

Deno.test("the timeout ends a wait whose request ignores the abort", async () => {
  const { code, stderr } = await run(
    "service deploy",
    "--timeout 50ms",
    () => new Promise(() => {}),
  );
  equal(code, 7, stderr);
});

Deno.test("every wait exits with 130 after Ctrl-C, and states what continues", () =>
  checkAll(async (command) => {
    const { code, stderr } = await run(command, "--timeout 20s", (work) => work.press());
    equal(code, 130, `${code}: ${stderr}`);
    match(stderr, /continues? in the agent|keeps running|The secret is set/);
  }));

Deno.test("every wait continues after the agent was unreachable", () =>
  checkAll(async (command) => {
    let requests = 0;
    // The first response is cut off, the second request finds no agent, and the third succeeds.
    const { code, stderr } = await run(command, "--timeout 30d", (work) => {
      if (++requests === 1) return new Response("");
      if (requests === 2) fail("API_AGENT_NOT_RUNNING", { what: "The agent is not running" });
      work.isDone = true;
    });
    deepEqual([code, requests > 2], [0, true], `${code}: ${stderr}`);
    // The agent restarts in every move of the state.
    if (command === "cluster move-state") doesNotMatch(stderr, /Waiting for the agent/);
    else match(stderr, /Waiting for the agent\nReconnected to the agent\n/);
  }));

Deno.test("every wait exits with 7 if the agent does not return in time", () =>
  checkAll(async (command) => {
    if (command === enforcedByAgents) return;
    const { code, stderr } = await run(
      command,
      "--timeout 50ms",
      () => fail("API_AGENT_NOT_RUNNING", { what: "The agent is not running" }),
    );
    equal(code, 7, `${code}: ${stderr}`);
    match(stderr, /The agent is not running/);
  }));

Deno.test("a request that starts work is not repeated after a lost connection", async () => {
  for (
    const line of [
      "data backup hello",
      "data restore hello data-0 --backup latest --confirm",
      "data restore hello data-0 --from /backup --confirm",
      "cluster backup create /backups",
    ]
  ) {
    let requests = 0;
    const answers = [Response.json({ underway: true, results: [] }), new Response("")];
    const connection = { fetch: () => Promise.resolve(answers[requests++]), close() {} };
    const { code } = await runInMemory(line.split(" "), { connection });
    deepEqual([code, requests], [6, 2], line);
  }
});

Deno.test("cluster move-state fails if the move is cancelled, or if a host does not confirm it", async () => {
  const move = { to: "/new", phase: "cancelled", why: "The disk is full" };
  for (
    const [view, expectedCode, expected] of [
      [{ state: "/state", waiting: [], move }, 5, /STATE_MOVE_FAILED[^]*disk is full/],
      [{ state: "/new", waiting: ["beta"] }, 1, /AGENT_PEER_UNREACHABLE[^]*from "?beta/],
    ]
  ) {
    let elapsedMs = 0;
    const stateMove = { get: () => view, begin: () => view };
    const { code, stderr } = await runInMemory(["cluster", "move-state", "/new"], {
      connection: serveInMemory({ ...canned, stateMove }),
      get elapsedMs() {
        return elapsedMs += 70_000;
      },
    });
    equal(code, expectedCode, stderr);
    match(stderr, expected);
  }
});
