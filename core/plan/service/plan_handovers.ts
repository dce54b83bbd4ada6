/**
 * Plans the handovers from the programs of removed nodes.
 *
 * 1. Before placement, a program that may keep serving gives up the ids of its automatic ports, so that its successor gets other port
 *    numbers. A program whose node returns, as in a rollback, becomes an instance again, with its host and its ports.
 * 2. After placement, each tombstone gets its `Handover`. It keeps serving (`handsOver`), unless a new instance has to wait for it.
 */
import { awaitedNames, hasErrors, type Problem, problem } from "../../base/mod.ts";
import { type Clout, CloutIndex, type Edge, hasType, type Vertex } from "../../clout/mod.ts";
import { dependencyType } from "../graph/dependency_order.ts";
import { outermost } from "../graph/inside.ts";
import { followsOf, isProgram } from "../graph/node_kinds.ts";
import { hasSetup, hasTeardown } from "../graph/operations.ts";
import { Succession } from "../graph/succession.ts";
import type { Handover, HandoverPort } from "../instances/handover.ts";
import { isDirectoryNode } from "../instances/held_data.ts";
import type { Instance } from "../instances/instance.ts";
import { instantiate } from "../instances/instantiate.ts";
import type { PlacedGraph } from "../instances/links.ts";
import { instanceId, partsOfInstanceId } from "../instances/names.ts";
import { slotOf } from "../instances/slots.ts";
import { Targets } from "../instances/targets.ts";
import { isDownOrLeft } from "../placement/inventory.ts";
import { readPolicies } from "../policies/placement_policies.ts";
import { CurrentService } from "./current_service.ts";
import type { InstanceChange, ServicePlan, ServicePlanInput } from "./service_plan.ts";

/** Plans a service with `plan`, and adds the handovers. */
export function withHandovers(
  input: ServicePlanInput,
  plan: (input: ServicePlanInput) => ServicePlan,
): ServicePlan {
  const { before, clout } = input;
  if (before === undefined) return plan(input);
  if (clout === undefined) {
    const planned = plan(input);
    return { ...planned, instances: planned.instances.map(withoutHandover) };
  }
  const isAffected = before.instances.some(({ handover, vertex }) =>
    handover || !clout.vertexes.has(vertex)
  );
  if (!isAffected) return plan(input);
  const isOlder = input.hosts.some(({ lacksHandovers }) => lacksHandovers);
  const obstacles = isOlder
    ? ["An agent in the cluster is too old to keep it running"]
    : [undefined, "No host has a free port for its replacement"];
  for (const obstacle of obstacles) {
    const planner = new HandoverPlanner({ ...input, before, clout }, { isOlder, obstacle });
    const planned = plan({ ...input, before: planner.prepare() });
    if (!hasErrors(planned.problems)) return planner.finish(planned);
  }
  return plan(input);
}

interface Limits {
  /** An agent in the cluster would reject an instance that has a `handover`. */
  readonly isOlder: boolean;
  /** The reason why no removed program can keep serving. */
  readonly obstacle: string | undefined;
}

class HandoverPlanner {
  readonly #input: ServicePlanInput;
  readonly #limits: Limits;
  readonly #before: PlacedGraph;
  readonly #clout: Clout;
  readonly #current: CurrentService;
  readonly #succession: Succession;
  readonly #targets: Targets;
  /** The programs whose nodes this plan removes. */
  readonly #leaving: readonly Instance[];
  /** The tombstones that become instances again. */
  readonly #returning = new Set<Instance>();
  readonly #newIds = new Map<Instance, string>();
  /** By node. */
  readonly #obstacles = new Map<string, string | undefined>();
  #wantedIds: readonly string[] | undefined;

  constructor(input: ServicePlanInput & { before: PlacedGraph; clout: Clout }, limits: Limits) {
    const { before, clout } = input;
    this.#input = input;
    this.#limits = limits;
    this.#before = before;
    this.#clout = clout;
    this.#current = new CurrentService(input);
    this.#succession = new Succession(before.clout, clout);
    this.#targets = new Targets(before.clout, before.instances);
    this.#leaving = [...this.#current.instances.values()].filter((each) =>
      isProgram(before.clout.vertexes.get(each.vertex)) && !this.#succession.remains(nodeOf(each))
    );
  }

  /** Returns the graph on which placement is based. */
  prepare(): PlacedGraph {
    for (const program of this.#leaving) {
      if (!this.#isNeeded(program) || this.#obstacleOf(program) !== undefined) continue;
      for (const port of this.#usedBy(program)) {
        const vertex = this.#vertexOf(port);
        const isAutomatic = followsOf(vertex) === "instance" && !vertex.properties.has("port");
        if (isAutomatic && this.#succession.remains(vertex.name)) this.#giveUpId(port);
      }
    }
    for (const tombstone of this.#current.tombstones) this.#revive(tombstone);
    const instances = this.#before.instances.map((each): Instance => {
      const id = this.#newIds.get(each);
      const renamed = id === undefined ? each : withId(each, id);
      if (!this.#returning.has(each)) return renamed;
      const { handover: _handover, handsOver: _handsOver, ...rest } = renamed;
      return { ...rest, want: "running" };
    });
    return { clout: this.#before.clout, instances };
  }

  /** Gives a port an id that no instance has or will get. The port keeps its slot, and so its claim and its firewall rules. */
  #giveUpId(port: Instance): void {
    if (this.#newIds.has(port)) return;
    const graph = new CloutIndex(this.#clout);
    this.#wantedIds ??= instantiate(graph, readPolicies(graph), this.#input.scale, this.#current)
      .instances.map(({ id }) => id);
    const ids = this.#before.instances.map(({ id }) => id);
    const index = [...ids, ...this.#wantedIds, ...this.#newIds.values()].map(partsOfInstanceId)
      .reduce(
        (next, each) => each.node === nodeOf(port) ? Math.max(next, each.index + 1) : next,
        0,
      );
    this.#newIds.set(port, instanceId(nodeOf(port), index));
  }

  #revive(program: Instance): void {
    const { instances, tombstones } = this.#current;
    const { handover, host } = program;
    if (handover === undefined || !this.#isUp(host)) return;
    if (!this.#clout.vertexes.has(program.vertex) || instances.has(program.id)) return;
    this.#returning.add(program);
    for (const each of tombstones) {
      const vertex = each.host === host && this.#clout.vertexes.get(each.vertex);
      // The planner of followers decides which data a directory gets.
      if (!vertex || isProgram(vertex) || isDirectoryNode(vertex)) continue;
      const port = handover.ports.find(({ id }) => id === each.id);
      const id = port?.formerId ?? each.id;
      const holder = instances.get(id);
      if (!handover.uses.includes(each.id) || holder && !port) continue;
      if (holder) this.#giveUpId(holder);
      this.#returning.add(each);
      this.#newIds.set(each, id);
    }
  }

  finish(planned: ServicePlan): ServicePlan {
    const wanted = planned.instances.filter(({ want }) => want === "running");
    const changing = new Set([
      ...planned.changes.flatMap(({ change, id }) => change === "unchanged" ? [] : id),
      ...[...this.#returning].map(({ id }) => id),
    ]);
    const scripted = wanted.filter(({ vertex }) => hasSetup(this.#clout.vertexes.get(vertex)!));
    const targets = new Targets(this.#clout, planned.instances);
    const warnings = new Map<string, Problem>();
    const instances = planned.instances.map((tombstone): Instance => {
      if (tombstone.want !== "absent") return tombstone;
      const program = this.#leaving.find((each) => isSamePlace(each, tombstone));
      const known = program ? this.#handoverOf(program) : this.#updated(tombstone.handover);
      if (known === undefined) return tombstone;
      const heirs = wanted.flatMap((each) => {
        const port = each.host === tombstone.host && this.#portTakenBy(each, known, targets);
        return port ? [{ id: each.id, port }] : [];
      });
      const setups = scripted.map(({ id }) => id).filter((id) =>
        known.hasTeardown && (changing.has(id) || known.precedes.includes(id))
      );
      const precedes = [...new Set([...heirs.map(({ id }) => id), ...setups])];
      const isNeeded = program ? this.#isNeeded(program) : tombstone.handsOver;
      const why = (program && this.#obstacleOf(program)) ??
        (known.outlastsTeardown ? [] : setups).map((id) =>
          `Its teardown scripts must end before the setup scripts of "${id}" begin`
        ).at(0) ??
        heirs.map(({ id, port }) => `"${id}" takes over its port ${port.number}`).at(0);
      if (why !== undefined && (isNeeded || program?.want === "running" && heirs.length > 0)) {
        warnings.set(nodeOf(tombstone), downtimeWarning(nodeOf(tombstone), why));
      }
      if (program && this.#limits.isOlder) return tombstone;
      const handsOver = isNeeded && why === undefined && { handsOver: true as const };
      return { ...withoutHandover(tombstone), ...handsOver, handover: { ...known, precedes } };
    });
    const tombstones = instances.filter(({ handover }) => handover);
    const changes = planned.changes.map((each) =>
      each.change === "unchanged"
        ? each
        : { ...each, reasons: [...each.reasons, ...describeOrder(each, tombstones)] }
    );
    return {
      ...planned,
      instances,
      changes,
      problems: [...planned.problems, ...warnings.values()],
    };
  }

  /** Returns the port of a removed program that a new program on the same host reserves. */
  #portTakenBy(program: Instance, { ports }: Handover, targets: Targets): HandoverPort | undefined {
    const claims = this.#clout.vertexes.get(program.vertex)!.edges
      .flatMap((edge) => targets.of(program, edge))
      .filter(({ vertex }) => followsOf(this.#clout.vertexes.get(vertex)!) === "instance")
      .flatMap((each) => each.claims);
    return ports.find(({ kind, number }) =>
      claims.some((claim) => claim.kind === kind && claim.key === String(number))
    );
  }

  #handoverOf(program: Instance): Handover {
    const { clout } = this.#before;
    const vertex = this.#vertexOf(program);
    const used = this.#usedBy(program);
    // A program inside a container or pod answers on the ports of the outer node.
    const root = outermost(clout, vertex);
    const outer = root === vertex ? program : used.find((each) => each.vertex === root.id);
    const ports = [...new Set([program, outer ?? program])].flatMap((each) => this.#portsOf(each));
    const aliases = vertex.properties.get("aliases");
    const isTornDown = (edge: Edge): boolean =>
      clout.vertexes.get(edge.target)?.name === vertex.name && hasTeardown(edge);
    const sources = [...clout.vertexes.values()].filter(({ edges }) => edges.some(isTornDown));
    const mustStop = [vertex, ...vertex.edges].some(hasTeardown) ||
      sources.some(({ name }) => !this.#succession.remains(name));
    return {
      ...this.#succession.dependentsOf(vertex.name),
      ports,
      ...(Array.isArray(aliases) &&
        { aliases: aliases.filter((each) => typeof each === "string") }),
      uses: used.map((each) => this.#newIds.get(each) ?? each.id),
      ...((mustStop || sources.length > 0) && { hasTeardown: true }),
      ...(!mustStop && sources.length > 0 && { outlastsTeardown: true }),
      precedes: [],
    };
  }

  #portsOf(program: Instance): HandoverPort[] {
    return this.#vertexOf(program).edges.flatMap((edge) =>
      this.#targets.of(program, edge).flatMap((port) => {
        const [vertex, [claim]] = [this.#vertexOf(port), port.claims];
        if (followsOf(vertex) !== "instance" || claim?.name !== "port") return [];
        const [id, inside] = [this.#newIds.get(port), edge.properties.get("inside")];
        return {
          id: id ?? port.id,
          ...(id !== undefined && { formerId: port.id }),
          kind: claim.kind,
          number: Number(claim.key),
          ...(typeof inside === "bigint" && { inside: Number(inside) }),
          sites: this.#succession.sitesOf(vertex),
        };
      })
    );
  }

  /** Updates the handover of an earlier plan, whose successors may be removed in turn. */
  #updated(handover: Handover | undefined): Handover | undefined {
    const succession = this.#succession;
    const successors = handover?.successors.flatMap((node) =>
      succession.remains(node) ? node : succession.dependentsOf(node).successors
    );
    return handover && { ...handover, successors: [...new Set(successors)] };
  }

  /** Returns a program's followers, and the removed programs that it depends on. */
  #usedBy(program: Instance): Instance[] {
    const used = new Set([program]);
    for (const user of used) {
      for (const edge of this.#vertexOf(user).edges) {
        for (const target of this.#targets.of(user, edge)) {
          const isUsed = isProgram(this.#vertexOf(target))
            ? hasType(edge, dependencyType) && this.#leaving.includes(target)
            : user === program || !isProgram(this.#vertexOf(user));
          if (isUsed) used.add(target);
        }
      }
    }
    return [...used].slice(1);
  }

  #isNeeded(program: Instance): boolean {
    return program.want === "running" && this.#isUp(program.host) &&
      this.#succession.isNeeded(nodeOf(program));
  }

  #obstacleOf(program: Instance): string | undefined {
    const node = nodeOf(program);
    return this.#obstacles.getOrInsertComputed(node, () => {
      const replicas = this.#leaving.filter((each) => nodeOf(each) === node);
      return this.#succession.obstacleOf(node, replicas.length) ?? this.#limits.obstacle;
    });
  }

  #isUp(host: string): boolean {
    const inventory = this.#current.hosts.get(host);
    return inventory !== undefined && !isDownOrLeft(inventory);
  }

  #vertexOf({ vertex }: Instance): Vertex {
    return this.#before.clout.vertexes.get(vertex)!;
  }
}

/** Returns the reasons that state an instance's place in the handovers. */
function describeOrder(change: InstanceChange, tombstones: readonly Instance[]): string[] {
  const first = tombstones.filter(({ handover }) => handover!.precedes.includes(change.id));
  if (first.length > 0) {
    const event = first.every(({ handsOver }) => handsOver)
      ? "the teardown of the relationships to"
      : "the removal of";
    return [`it starts after ${event} ${awaitedNames(first.map(({ id }) => id)).join(", ")}`];
  }
  const { handover, handsOver } = tombstones.find((each) => isSamePlace(each, change)) ?? {};
  if (!handsOver) return [];
  const nodes = [...handover!.successors, ...handover!.clients].map((node) => `"${node}"`);
  const until = nodes.length > 0
    ? `${nodes.join(" and ")} ${nodes.length > 1 ? "are" : "is"} ready`
    : "its users have stopped";
  return [`it keeps running until ${until}`];
}

function downtimeWarning(node: string, why: string): Problem {
  return problem("PLAN_STOP_FIRST", {
    severity: "warning",
    what:
      `The removed node "${node}" stops first, so its sites and clients are not served until its replacement is ready`,
    where: { subject: node },
    why,
    fix: "Deploy at a time when the downtime is acceptable, or keep the node",
  });
}

function withoutHandover(instance: Instance): Instance {
  const { handover, handsOver: _, ...rest } = instance;
  return handover ? rest : instance;
}

function withId(instance: Instance, id: string): Instance {
  const [{ slot: _, ...rest }, slot] = [instance, slotOf(instance)];
  return { ...rest, id, index: partsOfInstanceId(id).index, ...(slot !== id && { slot }) };
}

function isSamePlace(one: Instance, other: Pick<Instance, "host" | "id">): boolean {
  return one.id === other.id && one.host === other.host;
}

function nodeOf({ id }: Instance): string {
  return partsOfInstanceId(id).node;
}
