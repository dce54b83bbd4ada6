/** Tests that a relationship's source script waits for the target script after one end has moved to another host. */
import { deepEqual, ok } from "node:assert/strict";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { clusterParts, embedded, refOf } from "../support/cluster/cluster_service.ts";
import { meshFiles, meshGraph } from "../support/cluster/mesh_parts.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";

/** The host of each end of the relationship. */
type Placement = Readonly<Record<"source" | "target", string>>;

const nodes = { source: "zonefile", target: "zone" };

/** The time in which a source script must not start. */
const windowMs = 5_000;

function requestFor(placement: Placement) {
  const policies = (["source", "target"] as const).map((end) => ({
    name: end,
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: [placement[end]] },
    targets: [nodes[end]],
  }));
  const vertexes = meshGraph("alpha").vertexes
    .filter(({ id }) => id === nodes.source || id === nodes.target);
  const template = JSON.stringify({ format: 1, policies, outputs: {}, vertexes });
  const upload = uploadOf({ ...meshFiles, "service.yaml": template });
  return { ref: refOf("alpha"), template: { upload }, inputs: { version: "v1" } };
}

async function deployed(placement: Placement) {
  /** The relationship's setup scripts that have run since the latest deploy, in order. */
  const scripts: string[] = [];
  const once: FakeCommand = ([path, operation, digest], machine) => {
    const record = path.replace(/once$/, `${operation}.done`);
    for (const file of [record, path.replace(/once$/, "begun")]) {
      if (machine.disk.find(file)) machine.disk.remove(file);
      machine.disk.writeNew(file, new TextEncoder().encode(`${digest}\n`), 0o644);
    }
    const { name } = hosts.find((host) => host.machine === machine)!;
    if (operation.startsWith("add_")) scripts.push(`${operation} on ${name}`);
    return {};
  };
  const parts = { ...clusterParts, commands: { ...clusterParts.commands, once } };
  const cluster = await SimulatedCluster.formed({ seed: 1, hosts: 3, parts, embedded });
  const { clock, hosts } = cluster;
  await cluster.start();
  await clock.advance(5_000);
  const { services } = hosts[0].agentProcess!.agent!.handlers;
  const deploy = async (next: Placement) => {
    scripts.length = 0;
    deepEqual((await clock.run(services.deploy(requestFor(next)))).problems, []);
  };
  const untilSetUp = async () => {
    const isReady = async () => (await clock.run(services.list()))[0].phase === "ready";
    for (let polls = 0; scripts.length < 2 || !await isReady(); polls++) {
      ok(polls < 200, `the service is not set up after ${scripts}`);
      await clock.advance(250);
    }
  };
  await deploy(placement);
  await untilSetUp();
  /** Deploys `next` while `add_source` hangs, and returns the scripts in the order of their runs. */
  const move = async (next: Placement) => {
    const resumes = hosts.map((host) =>
      host.injectFault({ subject: /once add_source /, fault: { hang: true } })
    );
    await deploy(next);
    await clock.advance(windowMs);
    for (const resume of resumes) resume();
    await untilSetUp();
    return scripts;
  };
  /** Keeps a host's outdated status in shared storage for the length of the window. */
  const delayStatus = (index: number) => {
    const resume = hosts[index].injectFault({
      operations: ["rename"],
      subject: /\/observed\//,
      fault: { hang: true },
    });
    clock.schedule(windowMs, resume);
  };
  return { move, delayStatus };
}

Deno.test("a moved source ignores the target script's status from before the move", async () => {
  const { move, delayStatus } = await deployed({ source: "h1", target: "h2" });
  delayStatus(1);
  deepEqual(await move({ source: "h3", target: "h2" }), ["add_source on h2", "add_target on h3"]);
});

Deno.test("a source ignores the target script's status on the target's previous host", async () => {
  const { move, delayStatus } = await deployed({ source: "h1", target: "h2" });
  delayStatus(1);
  deepEqual(await move({ source: "h1", target: "h3" }), ["add_source on h3", "add_target on h1"]);
});

Deno.test("a source that leaves the host of its target is removed there, although the target's scripts stay", async () => {
  const { move } = await deployed({ source: "h2", target: "h2" });
  deepEqual(await move({ source: "h3", target: "h2" }), ["add_source on h2", "add_target on h3"]);
});
