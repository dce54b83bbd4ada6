import { deepEqual, equal, match } from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import { fail } from "../../../base/mod.ts";

const status = await fakeAgent().cluster();
const isolated = (what) => fail("AGENT_ISOLATED", { what });

function restore(agent, { flags = [], outcome = {}, ...world } = {}) {
  const restored = { cluster: "test", state: "/state", backup: "b", isUnit: true, ...outcome };
  return runInMemory(["cluster", "restore", ...flags], {
    connection: serveInMemory(agent),
    restoreState: () => Promise.resolve(restored),
    ...world,
  });
}

Deno.test("cluster restore waits for the failovers, and names every missing image", async () => {
  const images = Array.from({ length: 7 }, (_, at) => `localhost/app-${at}`);
  let causes = [];
  let calls = 0;
  const agent = fakeAgent({
    services: {
      list: () => Promise.resolve([{ ...status.services[0], phase: "degraded" }]),
      async *follow() {
        const cause = { kind: "instances", title: "failed", log: [], failed: [], waiting: [] };
        causes = images.map((id) => ({ ...cause, id, count: 1, reason: `Cannot pull ${id}` }));
        yield { at: status.created, kind: "failed", message: "", done: 0, total: 1 };
      },
    },
  });
  const cluster = () =>
    calls++ === 0
      ? isolated("The state is being restored")
      : Promise.resolve({ ...status, causes });
  const { code, stdout, stderr } = await restore({ ...agent, cluster });
  deepEqual([code, stdout.match(/localhost\S+/g)], [0, images]);
  match(stderr, /being restored\nWaiting for service "hello"/);
});

for (const [phase, isNamed] of [["working", true], ["ready", false]]) {
  Deno.test(`cluster restore ${isNamed ? "names" : "omits"} a failed pull if the service is ${phase} at the end`, async () => {
    const [service] = status.services;
    const other = { ...service, ref: { ...service.ref, service: "other" }, phase: "working" };
    const failed = [{ ref: service.ref, id: "web-0" }];
    const cause = { id: "pull", kind: "instances", title: "failed", log: [], failed, waiting: [] };
    let now = {
      services: [{ ...service, phase: "failed" }, other],
      causes: [{ ...cause, count: 1, reason: "Cannot pull localhost/web" }],
    };
    const agent = fakeAgent({
      services: {
        list: () => Promise.resolve(now.services),
        async *follow() {
          now = { services: [{ ...service, phase }, { ...other, phase: "ready" }], causes: [] };
          yield { at: status.created, kind: "settled", message: "", done: 1, total: 1 };
        },
      },
    });
    const cluster = () => Promise.resolve({ ...status, ...now });
    const { code, stdout } = await restore({ ...agent, cluster });
    deepEqual([code, stdout.includes("localhost/web")], [0, isNamed]);
  });
}

const outdated = { ...fakeAgent(), cluster: () => isolated("The state is an outdated copy") };

Deno.test("cluster restore fails if another host's restore has won", async () => {
  const { code, stderr } = await restore(outdated, { flags: ["--timeout", "100ms"] });
  equal(code, 7);
  match(stderr, /what: .*outdated copy/);
});

Deno.test("Ctrl-C ends only the wait of cluster restore", async () => {
  const { code, stderr } = await restore(outdated, { interrupt: (press) => press() });
  equal(code, 130);
  match(stderr, /continues in the agents/);
});

Deno.test("cluster restore returns at once with --no-wait, or if the user must mount the state", async () => {
  for (const options of [{ flags: ["--no-wait"] }, { outcome: { waiting: ["beta"] } }]) {
    const { code, stdout } = await restore(outdated, options);
    equal(code, 0);
    match(stdout, /To follow: khutulun cluster status/);
  }
});
