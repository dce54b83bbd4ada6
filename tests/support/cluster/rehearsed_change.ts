/**
 * Compares a rehearsal's prediction with the real outcome in a simulated cluster. Used by
 * `core/agent/features/hosts/rehearsal/rehearse_test.ts` and `deno task sim --rehearse`.
 */
import type { DeployRequest, RehearsalView } from "../../../core/agent/mod.ts";
import { formatServiceRef, type Json, type JsonObject } from "../../../core/base/mod.ts";
import { SeededRandom } from "../../../core/sim/mod.ts";
import { TestCluster } from "../simulation/test_cluster.ts";
import { uploadOf } from "../simulation/simulated_host.ts";

export interface RehearsalOptions {
  readonly seed: string;
  readonly change: "lose" | "drain";
}

/** The result of comparing the prediction with the outcome. */
export interface RehearsalComparison {
  /** Number of instances predicted to move to one specific host, or to be unplaceable. */
  readonly certain: number;
  /** Number of instances with several predicted hosts. */
  readonly unsure: number;
  /** The predictions that were wrong. */
  readonly wrong: readonly string[];
}

const gibibyte = 2 ** 30;
const typed = (name: string) => `org.khutulun:1.0::${name}`;

/** Long enough for placement to finish: unplaceable instances are retried after 30 seconds. */
const settledMs = 150_000;

/** Creates a cluster with services, rehearses a host change, applies the change, and compares the results. */
export async function rehearseAndChange(
  { seed, change }: RehearsalOptions,
): Promise<RehearsalComparison> {
  const random = new SeededRandom(seed);
  const cluster = await TestCluster.started(random.integer(3, 5));
  await assignCapacity(cluster, random);
  const { handlers } = cluster.agent("alpha");
  const count = random.integer(4, 7);
  for (let index = 0; index < count; index++) {
    const request = randomService(`s${index}`, random, cluster.hosts.map(({ name }) => name));
    await cluster.clock.run(handlers.services.deploy(request));
    await cluster.clock.advance(2_000);
  }
  await cluster.clock.advance(30_000);
  const names = cluster.hosts.map(({ name }) => name);
  const host = names[random.integer(0, names.length - 1)];
  const [asked] = names.filter((name) => name !== host);
  const agent = cluster.agent(asked).handlers;
  const view = await cluster.clock.run(agent.hosts.rehearse({ [change]: [host] }));
  if (change === "lose") await cluster.powerOff(host);
  else await cluster.clock.run(agent.hosts.change(host, { drained: true }));
  await cluster.clock.advance(settledMs);
  const instances = await cluster.clock.run(agent.services.instances({}));
  await cluster.close();
  const places = new Map(
    instances.filter(({ id, want }) => want !== "absent" && id.startsWith("web-"))
      .map((each) => [`${formatServiceRef(each.ref)}/${each.id}`, each.host]),
  );
  return compare(view, places, host);
}

function compare(
  { instances }: RehearsalView,
  places: ReadonlyMap<string, string>,
  host: string,
): RehearsalComparison {
  const wrong: string[] = [];
  const told = new Set<string>();
  for (const { ref, instance, to, fate, from } of instances) {
    const name = `${formatServiceRef(ref)}/${instance}`;
    told.add(name);
    const place = places.get(name);
    const isRight = to.includes(place ?? "") ||
      fate !== "moves" && (place === from || place === undefined);
    if (!isRight) {
      wrong.push(
        `${name}: ${to.join(" or ") || fate} was predicted, but the instance is on ${place}`,
      );
    }
  }
  for (const [name, place] of places) {
    if (place === host && !told.has(name)) wrong.push(`${name}: the rehearsal made no prediction`);
  }
  const unsure = instances.filter(({ to, fate }) => to.length + (fate === "moves" ? 0 : 1) > 1);
  return { certain: instances.length - unsure.length, unsure: unsure.length, wrong };
}

/** Assigns random CPU and memory capacities to the hosts. Agents publish the capacities at startup. */
async function assignCapacity(cluster: TestCluster, random: SeededRandom): Promise<void> {
  for (const { name, host } of cluster.hosts) {
    const facts = { cpus: random.pick([4, 8]), memoryBytes: random.pick([8, 16]) * gibibyte };
    host.options = { ...host.options, facts };
    await cluster.stopAgent(name);
    await cluster.boot(name);
  }
  await cluster.clock.advance(15_000);
}

function randomService(
  service: string,
  random: SeededRandom,
  hosts: readonly string[],
): DeployRequest {
  const max = random.pick([1, 1, 2, 3]);
  const hasData = random.next() < 0.25;
  const policy = (name: string, properties: JsonObject): Json => ({
    name: name.toLowerCase(),
    types: [typed(name)],
    properties,
    targets: ["web"],
  });
  const node = (name: string, type: string, parts: JsonObject): Json => ({
    ...{ id: name, name, index: 0, count: 1, types: [typed(type)] },
    ...parts,
  });
  const graph = {
    format: 1,
    outputs: {},
    policies: [
      policy("Redundancy", { min: random.integer(1, max), max }),
      ...random.next() < 0.3 ? [policy("Scattering", {})] : [],
      ...random.next() < 0.2 ? [policy("Placement", { hosts: [random.pick(hosts)] })] : [],
    ],
    vertexes: [
      ...hasData ? [node("data", "Directory", { metadata: { "khutulun.follows": "host" } })] : [],
      node("web", "Process", {
        properties: {
          command: ["web"],
          environment: {},
          ...(random.next() < 0.2 && { exclusive: true }),
          ...(random.next() < 0.7 && { cpus: random.pick([1, 2, 3]) }),
          ...(random.next() < 0.4 && { memory: random.pick([1, 2, 4]) * gibibyte }),
        },
        ...(hasData && {
          edges: [{
            ...{ name: "directory", index: 0, target: "data", capability: "feature" },
            types: [typed("Uses"), typed("Dependency")],
          }],
        }),
      }),
    ],
  };
  const upload = uploadOf({ "service.yaml": JSON.stringify(graph) });
  return { ref: { namespace: "default", service }, template: { upload } };
}
