import assert from "node:assert/strict";
import { openStore } from "../../core/store/mod.ts";
import {
  deployAndFollow,
  follow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";

function onHost(name: string) {
  return [{
    name: "there",
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: [name] },
    targets: ["web"],
  }];
}

Deno.test("follow() immediately reports a failure on another host", async () => {
  const cluster = await TestCluster.started(
    2,
    {},
    (argv) =>
      argv[0] === "web" ? { exitsAfterMs: 50, exitCode: 1, output: "no such module\n" } : {},
  );
  const beganMs = cluster.clock.monotonicMs();
  const { end } = await cluster.clock.run(
    deployAndFollow(cluster.agent("alpha"), { isAlone: true, policies: onHost("bravo") }),
  );
  assert.equal(end?.kind, "failed");
  assert.equal(end?.problem?.code, "AGENT_INSTANCE_FAILED");
  assert.match(end!.problem!.why!, /no such module/);
  assert.ok(cluster.clock.monotonicMs() - beganMs < 10_000);
  await cluster.close();
});

Deno.test("follow() reports that another host rolled back an update, as well as the failure that caused it", async () => {
  const cluster = await TestCluster.started(
    2,
    {},
    (argv, env) =>
      argv[0] === "web" && env.GREETING === "bad" ? { exitsAfterMs: 50, exitCode: 1 } : {},
  );
  const { handlers } = cluster.agent("alpha");
  const hello = { isAlone: true, policies: onHost("bravo") };
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), hello));
  // The failure is visible long before the rollback is.
  cluster.of("bravo").life!.faults.add({ operations: ["link"], fault: { delayMs: 12_000 } });
  const end = await cluster.clock.run((async () => {
    const request = helloRequest({ ...hello, greeting: "bad" });
    const { generation } = await handlers.services.deploy({ ...request, update: {} });
    return await follow(handlers, generation);
  })());
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  await cluster.close();
});

const announcements = [
  { rollsBack: false, ends: [true, true], name: "at once if its host will not roll back" },
  { rollsBack: true, ends: [false, false], name: "never if its host will roll back" },
  { rollsBack: undefined, ends: [false, true], name: "after a delay if its agent is older" },
];

for (const { rollsBack, ends, name } of announcements) {
  Deno.test(`follow() ends with a remote failure ${name}`, async () => {
    const cluster = await TestCluster.started(2, {}, () => ({ exitsAfterMs: 50, exitCode: 1 }));
    const { clock } = cluster;
    const alpha = cluster.agent("alpha");
    await clock.run(deployAndFollow(alpha, { isAlone: true, policies: onHost("bravo") }));
    await cluster.stopAgent("bravo", { isRestart: true });
    const { random, stateFiles: files, stateLocks: locks } = cluster.of("bravo").host.ports().ports;
    const writer = { host: "bravo", boot: "test" };
    const store = await clock.run(
      openStore({ clock, random, files, locks, root: "/state", writer }),
    );
    const document = store.observed(helloRef, "bravo");
    const status = (await clock.run(document.read()))!;
    const items = status.items.map(({ rollsBack: _, ...item }) =>
      rollsBack === undefined ? item : { ...item, rollsBack }
    );
    await clock.run(document.write({ ...status, items }));

    const stop = new AbortController();
    let hasFailed = false;
    const following = Array.fromAsync(alpha.handlers.services.follow(helloRef, 1, stop.signal))
      .then((all) => hasFailed = all.at(-1)?.problem?.code === "AGENT_INSTANCE_FAILED");
    for (const [at, waitMs] of [3_000, 12_000].entries()) {
      await clock.advance(waitMs);
      assert.equal(hasFailed, ends[at]);
    }
    stop.abort();
    await clock.run(following);
    await cluster.close();
  });
}

Deno.test("follow() reports the progress of instances on other hosts", async () => {
  const cluster: TestCluster = await TestCluster.started(2, {}, (argv, env) => {
    if (argv[0] !== "web") return {};
    const bornMs = cluster.clock.nowMs();
    return {
      get listens() {
        return cluster.clock.nowMs() - bornMs >= 5_000 ? [`tcp/${env.PORT}`] : [];
      },
    };
  });
  const { handlers } = cluster.agent("alpha");
  const answers = {
    name: "answers",
    types: ["org.khutulun:1.0::HealthCheck"],
    properties: { port: "http" },
    targets: ["web"],
  };
  const hello = { isAlone: true, policies: [...onHost("bravo"), answers] };
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), hello));
  const said = await cluster.clock.run((async () => {
    const request = helloRequest({ ...hello, greeting: "hi" });
    const { generation } = await handlers.services.deploy({ ...request, update: {} });
    const messages: string[] = [];
    const never = new AbortController().signal;
    for await (const each of handlers.services.follow(helloRef, generation, never)) {
      messages.push(each.message);
    }
    return messages;
  })());
  assert.ok(said.includes('web-0 is ready on host "bravo"'), said.join("\n"));
  assert.equal(new Set(said).size, said.length, said.join("\n"));
  await cluster.close();
});

Deno.test("watchEvents() delivers the events of all hosts, each exactly once", async () => {
  const cluster = await TestCluster.started(2);
  const stop = new AbortController();
  const seen: string[] = [];
  const watching = (async () => {
    const events = cluster.agent("alpha").handlers.watchEvents({}, stop.signal);
    for await (const { host, id } of events) seen.push(`${host} ${id}`);
  })();
  await cluster.clock.run(
    deployAndFollow(cluster.agent("alpha"), { policies: onHost("bravo") }),
  );
  await cluster.clock.advance(10_000);
  stop.abort();
  await cluster.clock.run(watching);
  assert.ok(seen.some((each) => each.startsWith("alpha ")));
  assert.ok(seen.some((each) => each.startsWith("bravo ")));
  assert.equal(new Set(seen).size, seen.length);
  const all = await cluster.clock.run(cluster.agent("bravo").handlers.events({ ref: helloRef }));
  for (const { host, id } of all) assert.ok(seen.includes(`${host} ${id}`), `${host} ${id}`);

  const every = await cluster.clock.run(cluster.agent("bravo").handlers.events({ limit: 1_000 }));
  const missed: string[] = [];
  const after = every[1].id;
  const leave = new AbortController();
  const again = (async () => {
    const events = cluster.agent("alpha").handlers.watchEvents({ after }, leave.signal);
    for await (const { id } of events) missed.push(id);
  })();
  await cluster.clock.advance(10_000);
  leave.abort();
  await cluster.clock.run(again);
  assert.deepEqual(missed, every.slice(2).map(({ id }) => id));
  await cluster.close();
});
