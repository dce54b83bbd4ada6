import assert from "node:assert/strict";
import { ProblemError } from "../../../../base/mod.ts";
import { MemoryDisk } from "../../../../sim/mod.ts";
import { helloRequest } from "../../../../../tests/support/simulation/simulated_service.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import { SimulatedHost } from "../../../../../tests/support/simulation/simulated_host.ts";
import { type AgentOptions, type AgentPorts, joinCluster } from "../../../mod.ts";

interface Attempt {
  readonly options?: Partial<AgentOptions>;
  readonly cluster?: string;
  /** Edits `cluster.yaml` before the join. */
  readonly edit?: (text: string) => string;
  readonly stateFiles?: (files: AgentPorts["stateFiles"]) => AgentPorts["stateFiles"];
  /** Keeps the existing host's agent running during the join. */
  readonly isAlive?: boolean;
}

/** Joins `bravo` to the cluster of `alpha`, and returns the result or the problem's code and reason. */
async function attempt(parts: Attempt): Promise<string> {
  const cluster = await TestCluster.started(1);
  const { shared, clock } = cluster;
  if (!parts.isAlive) await cluster.stopAgent("alpha");
  const host = new SimulatedHost({}, {}, { name: "bravo", address: "10.0.0.9", clock });
  const joining = { ...cluster.of("alpha"), name: "bravo", address: "10.0.0.9" };
  cluster.network.add(joining);
  host.surroundings = {
    shared,
    transports: (process) => cluster.network.transports(joining, process),
  };
  if (parts.edit) {
    const path = Object.keys(shared.texts()).find((each) => each.endsWith("/cluster.yaml"))!;
    const text = shared.texts()[path];
    shared.remove(path);
    shared.writeNew(path, new TextEncoder().encode(parts.edit(text)), 0o644);
  }
  const { ports } = host.ports();
  const stateFiles = parts.stateFiles?.(ports.stateFiles) ?? ports.stateFiles;
  const joined = joinCluster(
    { ...ports, stateFiles },
    { ...host.options, ...parts.options },
    { address: "10.0.0.9", ...(parts.cluster && { cluster: parts.cluster }) },
  );
  const end = await clock.run(joined.then(() => "joined", (error) => {
    if (!(error instanceof ProblemError)) throw error;
    const { code, why = "", fix } = error.problem;
    assert.ok(fix, `${code} says what to do`);
    assert.doesNotMatch(
      fix,
      /khutulun seed/,
      "who wants to join is not sent to make another cluster",
    );
    return `${code}: ${why}`;
  }));
  const wrote = Object.keys(host.machine.disk.texts()).some((each) => each.endsWith("agent.yaml"));
  assert.equal(wrote, end === "joined", "who is refused leaves nothing behind");
  if (parts.isAlive) await cluster.close();
  return end;
}

Deno.test("joinCluster() accepts a valid host, and rejects each misconfiguration without leaving files", async () => {
  assert.equal(await attempt({}), "joined");
  assert.match(await attempt({ cluster: "f".repeat(32) }), /^STATE_OTHER_CLUSTER: Its id is /);
  const newer = (text: string) => text.replace("format: 1", "format: 99");
  assert.match(await attempt({ edit: newer }), /^STATE_FORMAT_NEWER: /);
  assert.match(await attempt({ edit: () => "of: something else\n" }), /^STATE_/);
  assert.match(await attempt({ options: { mode: "user" } }), /^AGENT_WRONG_MODE: /);
  assert.match(
    await attempt({ options: { hostName: "alpha" }, isAlive: true }),
    /^AGENT_NAME_ALIVE: A host of that name is alive at 10\.0\.0\.1/,
  );
  assert.match(
    await attempt({ options: { state: "/elsewhere" } }),
    /^STATE_(MISSING|EMPTY): (There is no such directory|The directory is empty)$/,
  );
});

Deno.test("joinCluster() rejects a host that writes to shared storage as a different user", async () => {
  const squashed = (files: AgentPorts["stateFiles"]) =>
    new Proxy(files, {
      get(target, name) {
        const member = Reflect.get(target, name, target);
        if (typeof member !== "function") return member;
        if (name !== "stat") return member.bind(target);
        return async (path: string) => {
          const info = await target.stat(path);
          return info && path.includes(".join.") ? { ...info, uid: 65_534 } : info;
        };
      },
    });
  assert.match(
    await attempt({ stateFiles: squashed }),
    /^AGENT_OTHER_USER: Files that this host writes there belong to user 65534/,
  );
});

Deno.test("joinCluster() refuses a host that belongs to another cluster", async () => {
  const host = await SimulatedHost.seeded();
  const other = new SimulatedHost({}, {}, { name: "other", clock: host.clock });
  const shared = new MemoryDisk(() => host.clock.nowMs());
  other.surroundings = { shared };
  await other.seed();
  host.surroundings = { shared };
  const { ports } = host.ports();
  const joined = joinCluster(ports, host.options, { address: "10.0.0.1" });
  await assert.rejects(
    host.clock.run(joined),
    (error) => (error as ProblemError).problem.code === "AGENT_ALREADY_JOINED",
  );
});

Deno.test("deploy() reports one problem per unplaceable instance, with the reason for each host", async () => {
  const cluster = await TestCluster.started(3);
  const { handlers } = cluster.agent("alpha");
  const deploy = (policies: Parameters<typeof helloRequest>[0]) =>
    cluster.clock.run(handlers.services.deploy(helloRequest({ isAlone: true, ...policies })));
  const nowhere = await deploy({
    policies: [{
      name: "there",
      types: ["org.khutulun:1.0::Placement"],
      properties: { labels: { disk: ["ssd"] } },
      targets: ["web"],
    }],
  });
  assert.equal(nowhere.changed, false);
  assert.deepEqual(nowhere.problems.map(({ code }) => code), ["PLAN_REFUSED"]);
  for (const name of ["alpha", "bravo", "charlie"]) {
    assert.ok(nowhere.problems[0].why!.includes(name), nowhere.problems[0].why);
  }
  assert.match(
    nowhere.problems[0].why!,
    /policy "there" wants label "disk" "ssd", but the host has no such label/,
  );
  for (const name of ["alpha", "bravo", "charlie"]) {
    await cluster.clock.run(handlers.hosts.change(name, { cordoned: true }));
  }
  const cordoned = await deploy({});
  assert.deepEqual(cordoned.problems.map(({ code }) => code), ["PLAN_REFUSED"]);
  assert.match(cordoned.problems[0].why!, /it is cordoned/);
  assert.equal((await cluster.clock.run(handlers.services.list())).length, 0);
  await cluster.close();
});
