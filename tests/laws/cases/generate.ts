/** Generates a case from a seed. */
import { SeededRandom } from "../../../core/sim/mod.ts";
import { changed, edited, isKept } from "./changes.ts";
import {
  type Case,
  type Change,
  type Edit,
  editKinds,
  type Nodes,
  type Operation,
  operationKinds,
  type Step,
} from "./model.ts";
import { Mutations } from "./mutations.ts";
import { candidatesFor, mayBreak } from "./operands.ts";
import { tcpPortsOf } from "./queries.ts";
import { isValid, nodesMax, nodesMin } from "./rules.ts";

/** The number of proposals for one change, after which the generator omits the change. */
const proposalsMax = 40;

export function generateCase(seed: number): Case {
  const random = new SeededRandom(`laws ${seed}`);
  const format = random.chance(0.2) ? "compose" : "tosca";
  const mutations = new Mutations(random, format);
  const first = generateService(mutations);
  const steps: Step[] = [];
  let nodes = first;
  for (let count = random.integer(3, 6); count > 0; count--) {
    const step = random.chance(0.6)
      ? generateEdit(mutations, nodes)
      : generateOperation(random, nodes);
    if (step === undefined) continue;
    steps.push(step);
    if ("edit" in step && isKept(step)) nodes = edited(nodes, step, format)!;
  }
  const packaging = {
    ...random.chance(0.4) && { separator: random.pick(["-", "_", "."]) },
    ...random.chance(0.25) && { namespace: "team" },
    ...format === "tosca" && random.chance(0.3) && { isSubstituted: true },
  };
  return { format, packaging, nodes: first, steps };
}

function generateService(mutations: Mutations): Nodes {
  const { random, format } = mutations;
  // Each container of a compose project is on a network.
  let nodes: Nodes = format === "tosca" ? {} : {
    n0: { type: "Network", properties: {}, links: {}, policies: {} },
    n1: {
      type: "Container",
      properties: {},
      links: { n0: { type: "Uses", properties: {} } },
      policies: {},
    },
  };
  const apply = (propose: () => readonly Change[]): void => {
    for (let attempt = 0; attempt < proposalsMax; attempt++) {
      const changes = propose();
      const next = changed(nodes, changes);
      if (changes.length === 0 || !isValid(next, format)) continue;
      nodes = next;
      return mutations.reserveIds(nodes);
    }
  };
  const repeat = (count: number, propose: () => readonly Change[]): void => {
    for (let index = 0; index < count; index++) apply(propose);
  };
  const size = Math.max(random.integer(nodesMin, nodesMax), random.integer(nodesMin, nodesMax - 1));
  while (Object.keys(nodes).length < size) apply(() => mutations.addNode(nodes));
  repeat(random.integer(0, 3), () => mutations.addLink(nodes));
  repeat(random.integer(0, 3), () => mutations.setProperty(nodes));
  for (const id of Object.keys(nodes).filter((each) => tcpPortsOf(nodes, each).length > 0)) {
    const check = {
      path: [id, "policies", "HealthCheck"],
      value: { properties: { interval: "1 s" } },
    };
    if (random.chance(0.8)) apply(() => [check]);
  }
  if (random.chance(0.5)) apply(() => mutations.setPolicy(nodes, "Redundancy"));
  if (format === "tosca" && random.chance(0.4)) apply(() => mutations.setPolicy(nodes, "Backup"));
  repeat(random.integer(0, 4), () => mutations.setPolicy(nodes));
  return nodes;
}

function generateEdit(mutations: Mutations, nodes: Nodes): Edit | undefined {
  const { random, format } = mutations;
  for (let round = 0; round < editKinds.length; round++) {
    const kind = random.pick([...editKinds, "rename", "package", "network"] as const);
    for (let attempt = 0; attempt < proposalsMax; attempt++) {
      const edit = { edit: kind, changes: mutations.edit(nodes, kind) };
      const next = edited(nodes, edit, format);
      if (next === undefined || Object.keys(next).length < nodesMin) continue;
      mutations.reserveIds(next);
      const victims = Object.keys(next).filter((id) => mayBreak(next, id));
      const outcome = random.next();
      if (outcome < 0.15 && victims.length > 0) return { ...edit, breaks: random.pick(victims) };
      return outcome > 0.8 ? { ...edit, isRolledBack: true } : edit;
    }
  }
  return undefined;
}

function generateOperation(random: SeededRandom, nodes: Nodes): Operation | undefined {
  // Few services qualify for the last two kinds, so these kinds are more likely.
  const kinds = [...operationKinds, ...operationKinds.slice(-2), ...operationKinds.slice(-2)]
    .filter((kind) => candidatesFor(nodes, kind).length > 0);
  if (kinds.length === 0) return undefined;
  const operation = random.pick(kinds);
  const node = random.pick(candidatesFor(nodes, operation));
  return { operation, node, ...operation === "scale" && { replicas: random.integer(1, 3) } };
}
