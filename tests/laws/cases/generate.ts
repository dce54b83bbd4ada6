/** Generates a case from a seed. Each kind of change is drawn once and then retried, so that rare features stay frequent. */
import { SeededRandom } from "../../../core/sim/mod.ts";
import { changed, edited, isKept } from "./changes.ts";
import { confinedPackaging, mayBeConfined } from "./confinement.ts";
import { Draws } from "./draws.ts";
import {
  type Case,
  type Change,
  type Edit,
  editKinds,
  faults,
  type Nodes,
  type Operation,
  operationKinds,
  programTypes,
  type Step,
} from "./model.ts";
import { candidatesFor, keepsSite, mayBreak } from "./operands.ts";
import { Proposals } from "./proposals.ts";
import { idsOf, isOnceJob, tcpPortsOf } from "./queries.ts";
import { breakingScripts, hasRelationshipScripts } from "./relationship_faults.ts";
import { isValid, nodesMax, nodesMin } from "./rules.ts";
import { generateScriptFailure } from "./script_failures.ts";

/** The number of proposals for one change, after which the generator omits the change. */
const proposalsMax = 20;

export function generateCase(seed: number): Case {
  const random = new SeededRandom(`laws ${seed}`);
  const format = random.chance(0.2) ? "compose" : "tosca";
  const isConfined = random.chance(format === "compose" ? 0.4 : 0.15);
  const proposals = new Proposals(new Draws(random, format, isConfined));
  const first = generateService(proposals);
  const steps: Step[] = [];
  let nodes = first;
  for (let count = random.integer(3, 5); count > 0; count--) {
    const step = random.chance(0.6)
      ? generateEdit(proposals, nodes)
      : generateOperation(random, nodes);
    if (step === undefined) continue;
    steps.push(step);
    if ("edit" in step && isKept(step)) nodes = edited(nodes, step, format)!;
  }
  const packaging = {
    ...random.chance(0.4) && { separator: random.pick(["-", "_", "."]) },
    ...random.chance(0.25) && { namespace: "team" },
    ...isConfined && confinedPackaging,
    ...format === "tosca" && random.chance(0.3) && { isSubstituted: true },
  };
  return { format, packaging, nodes: first, steps };
}

function generateService(proposals: Proposals): Nodes {
  const { random, format, isConfined } = proposals.draws;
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
      const next = changes.length > 0 ? changed(nodes, changes) : undefined;
      if (next === undefined || !isValid(next, format)) continue;
      if (isConfined && !mayBeConfined(next, format)) continue;
      nodes = next;
      return proposals.accept(nodes);
    }
  };
  const repeat = <T>(
    count: number,
    draw: () => T,
    propose: (drawn: T) => readonly Change[],
  ): void => {
    for (const drawn of Array.from({ length: count }, draw)) apply(() => propose(drawn));
  };
  if (isConfined) {
    apply(() => proposals.addNode(nodes, format === "tosca" ? random.pick(programTypes) : "Port"));
    apply(() => proposals.addNode(nodes, "Directory"));
  }
  // Connections may add ports, so the first nodes leave room for them.
  const size = Math.max(
    random.integer(nodesMin, nodesMax - 1),
    random.integer(nodesMin, nodesMax - 2),
  );
  while (Object.keys(nodes).length < size) {
    repeat(1, () => proposals.nodeType(), (type) => proposals.addNode(nodes, type));
  }
  repeat(
    random.integer(1, 3),
    () => proposals.relationshipType(),
    (type) => proposals.addLink(nodes, type),
  );
  repeat(random.integer(0, 3), () => undefined, () => proposals.setProperty(nodes));
  for (const id of Object.keys(nodes).filter((each) => tcpPortsOf(nodes, each).length > 0)) {
    const check = {
      path: [id, "policies", "HealthCheck"],
      value: { properties: { interval: "1 s" } },
    };
    if (random.chance(0.85)) apply(() => [check]);
  }
  const hasDirectory = format === "tosca" && idsOf(nodes, "Directory").length > 0;
  const likely = [["Redundancy", 0.45], ["Backup", hasDirectory ? 0.6 : 0], [
    "Replication",
    hasDirectory ? 0.2 : 0,
  ]] as const;
  for (const [type, probability] of likely) {
    if (random.chance(probability)) apply(() => proposals.setPolicy(nodes, type));
  }
  repeat(
    random.integer(0, format === "tosca" ? 5 : 2),
    () => proposals.policyType(),
    (type) => proposals.setPolicy(nodes, type),
  );
  return nodes;
}

function generateEdit(proposals: Proposals, nodes: Nodes): Edit | undefined {
  const { random, format, isConfined } = proposals.draws;
  const failure = generateScriptFailure(random, nodes);
  if (failure !== undefined) return failure;
  for (let round = 0; round < editKinds.length; round++) {
    const frequent = ["rename", "property", "package", "network"] as const;
    const kind = idsOf(nodes, "SourceFolder").length > 0 && random.chance(0.35)
      ? "source"
      : Object.values(nodes).some(isOnceJob) && random.chance(0.3)
      ? "secret"
      : random.pick([...editKinds, ...frequent]);
    const propose = proposals.editor(nodes, kind);
    for (let attempt = 0; attempt < proposalsMax; attempt++) {
      const edit = { edit: kind, changes: propose() };
      if (edit.changes.length === 0) break;
      const next = edited(nodes, edit, format);
      if (next === undefined || Object.keys(next).length < nodesMin) continue;
      if (isConfined && !mayBeConfined(next, format)) continue;
      proposals.accept(next);
      const victims = Object.keys(next).filter((id) => mayBreak(next, id));
      const servers = victims.filter((id) => keepsSite(nodes, next, id));
      if (servers.length > 0 && random.chance(0.2)) {
        return { ...edit, breaks: random.pick(servers), fault: random.pick(faults) };
      }
      const outcome = random.next();
      if (outcome < 0.12 && victims.length > 0) return { ...edit, breaks: random.pick(victims) };
      const scripted = victims.filter((id) => hasRelationshipScripts(nodes, next, id));
      if (outcome < 0.3 && scripted.length > 0) return breakingScripts(edit, scripted[0]);
      return outcome > 0.82 ? { ...edit, isRolledBack: true } : edit;
    }
  }
  return undefined;
}

function generateOperation(random: SeededRandom, nodes: Nodes): Operation | undefined {
  // Few services qualify for a restore or a workflow, so these kinds are more likely.
  const kinds = [...operationKinds, "workflow", "workflow", ...Array(4).fill("backup-restore")]
    .filter((kind) => candidatesFor(nodes, kind).length > 0);
  const operation = random.pick(kinds);
  const node = random.pick(candidatesFor(nodes, operation));
  return { operation, node, ...operation === "scale" && { replicas: random.integer(1, 3) } };
}
