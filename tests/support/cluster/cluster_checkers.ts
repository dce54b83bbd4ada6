/**
 * Black-box invariant checkers for a cluster. They inspect only machines, the shared disk and acknowledged changes, and
 * never query an agent.
 */
import type { JsonObject } from "../../../core/base/mod.ts";
import { type FakeProcess, guardName } from "../../../core/sim/mod.ts";
import type { ClusterHost, SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import {
  type DesiredService,
  isExclusive,
  isPinnedToHost,
  isProgram,
  type ServiceInputs,
} from "./cluster_service.ts";
import { heldOn } from "./pinned_instances.ts";
import { isJob } from "./mesh_parts.ts";
import type { SeenGraph, SeenInstance, ServiceIncarnation, StateWitness } from "./state_witness.ts";

/** A requested change to a service, and its outcome. */
export interface Change {
  readonly id: number;
  readonly service: string;
  /** A full deploy, a partial update of the inputs, or a deletion. */
  readonly change:
    | { readonly whole: ServiceInputs }
    | { readonly part: Partial<ServiceInputs> }
    | "delete";
  readonly askedMs: number;
  /** The requesting program; absent if a user requested the change. */
  readonly by?: string;
  /** Set when the change is acknowledged. */
  acknowledged?: { readonly generation: number; readonly changed: boolean };
}

/** Applies a change to the previous desired state. Returns `undefined` if the change is not applicable. */
export function apply(
  { change }: Change,
  before: DesiredService | undefined,
): DesiredService | undefined {
  if (change !== "delete" && "whole" in change) return { ...change.whole, isDeleted: false };
  if (before === undefined) return undefined;
  return change === "delete"
    ? { ...before, isDeleted: true }
    : { ...before, ...change.part, isDeleted: false };
}

function sameWish(one: DesiredService | undefined, other: DesiredService): boolean {
  return one?.version === other.version && one.count === other.count &&
    one.isDeleted === other.isDeleted;
}

/** Grace period for a resumed machine to stop instances that another host took over while the machine was frozen. */
const thawGraceSeconds = 15;

/**
 * Checks on every process start that no unit runs twice on a host, no port has two listeners, and no exclusive instance
 * runs twice in the cluster.
 *
 * Processes on a frozen machine do not count as running: the takeover was legitimate, and the guard that would stop
 * them is frozen too. After the machine resumes, a duplicate is tolerated for a short grace period.
 */
export class ProcessChecker {
  readonly findings: string[] = [];
  readonly #cluster: SimulatedCluster;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    for (const host of cluster.hosts) {
      host.machine.onStart((process) => this.#begins(host, process));
    }
  }

  #begins(host: ClusterHost, process: FakeProcess): void {
    const where = `${process.unit} on ${host.name}`;
    for (const other of host.machine.running()) {
      // The old and new guard processes overlap on purpose.
      const isTwice = other.unit === process.unit && process.unit !== guardName;
      if (isTwice) this.#find(`${where} is started while it runs`);
      const shared = process.behaviour.listens?.filter((each) =>
        other.behaviour.listens?.includes(each)
      );
      if (shared?.length) this.#find(`${where} takes ${shared} which ${other.unit} has`);
    }
    if (!isExclusive(process.env.SERVICE ?? "")) return;
    for (const each of this.#cluster.hosts) {
      const other = each.machine.running().find(({ unit }) => unit === process.unit);
      if (each === host || !each.isPowered || !other) continue;
      if (!each.clock.isFrozen) {
        this.#find(`exclusive ${where} is started while it runs on ${each.name}`);
      } else {
        const what =
          `exclusive ${process.unit} keeps running on ${each.name} while it runs on ${host.name}`;
        this.#isGoneSoon(
          each,
          () => each.machine.isRunning(other) && host.machine.isRunning(process),
          what,
        );
      }
    }
  }

  /** Polls once per second on the host's clock, which does not advance while the host is frozen. */
  #isGoneSoon(host: ClusterHost, isThere: () => boolean, what: string, second = 0): void {
    host.clock.schedule(1_000, () => {
      if (!isThere()) return;
      if (second >= thawGraceSeconds) this.#find(`${what} for ${second} s`);
      else this.#isGoneSoon(host, isThere, what, second + 1);
    });
  }

  #find(finding: string): void {
    const nowMs = Math.round(this.#cluster.clock.monotonicMs());
    if (this.findings.length < 20) this.findings.push(`${nowMs} ms: ${finding}`);
  }
}

/** Returns the mismatches between the history on the shared disk and the requested changes. */
export function historyFindings(witness: StateWitness, changes: readonly Change[]): string[] {
  const findings: string[] = [];
  for (const service of new Set([...witness.services(), ...changes.map((each) => each.service)])) {
    const mine = changes.filter((each) => each.service === service);
    const lives = witness.lives(service);
    for (const life of lives) {
      findings.push(...chainFindings(life, [...mine, ...parentDeletions(service, changes)]));
    }
    for (const change of mine) {
      const lost = change.acknowledged && describeLostChange(change, lives);
      if (lost) {
        findings.push(`${service}: acknowledged change ${describe(change)} is lost: ${lost}`);
      }
    }
  }
  return findings;
}

/** Returns the deletions of a child service's parent, because deleting the parent also deletes the child. */
function parentDeletions(service: string, changes: readonly Change[]): readonly Change[] {
  const parents = new Set(
    changes.filter((each) => each.service === service).flatMap(({ by }) => by?.split("/")[0] ?? []),
  );
  return changes.filter((each) =>
    each.service !== service && parents.has(each.service) && each.change === "delete"
  );
}

/**
 * Detects lost updates: each desired state must result from applying a requested change to the desired state in effect,
 * or from a rollback to an earlier desired state.
 */
function chainFindings(
  { service, asked, graphs }: ServiceIncarnation,
  changes: readonly Change[],
): string[] {
  const findings: string[] = [];
  let before: DesiredService | undefined;
  for (const [at, { generation, wish, isRollback: isTakenBack, atMs }] of asked.entries()) {
    const isSomebodys = changes.some((change) =>
      change.askedMs <= atMs &&
      graphsBetween(graphs, change.askedMs, atMs).some((graph) =>
        sameWish(apply(change, effectiveState(asked.slice(0, at), graph)), wish)
      )
    );
    // A rollback preserves the inputs that programs have set in the meantime.
    const kept = { count: before?.count };
    const isEarlier = isTakenBack &&
      asked.slice(0, at).some((each) =>
        sameWish(each.wish, wish) || sameWish({ ...each.wish, ...kept } as DesiredService, wish)
      );
    if (!isSomebodys && !isEarlier) {
      findings.push(
        `${service}: desired state ${generation} (${
          JSON.stringify(wish)
        }) does not result from any requested change to ` +
          JSON.stringify(before),
      );
    }
    before = wish;
  }
  return findings;
}

/** Returns each graph that was the newest at some time in a period. `undefined` stands for the time before the first graph. */
function graphsBetween(graphs: readonly SeenGraph[], fromMs: number, toMs: number) {
  const written = graphs.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
  return [graphs.findLast(({ atMs }) => atMs < fromMs), ...written];
}

/** Interrupted deletions and superseded rollbacks have no effect. See docs/design/reconciling.md. */
function effectiveState(asked: ServiceIncarnation["asked"], graph: SeenGraph | undefined) {
  return asked.findLast(({ failedGraph = Infinity, generation, wish }) =>
    graph === undefined || generation <= graph.serviceGeneration ||
    !wish.isDeleted && failedGraph >= graph.generation
  )?.wish;
}

/**
 * Returns a violation message if an acknowledged change is missing from the history of every incarnation of the
 * service.
 */
function describeLostChange(
  { change, acknowledged }: Change,
  lives: readonly ServiceIncarnation[],
): string | undefined {
  const { generation } = acknowledged!;
  if (change === "delete" && generation === 0) return undefined;
  const reasons = lives.map((life) => {
    const graph = life.graphs.find((each) => each.generation === generation);
    if (!graph) return `there is no generation ${generation}`;
    const wish = wishOf(life, graph);
    if (change === "delete") return wish?.isDeleted ? undefined : `${generation} deletes nothing`;
    const wanted = "whole" in change ? change.whole : change.part;
    const isIn = wish !== undefined && !wish.isDeleted &&
      Object.entries(wanted).every(([key, value]) => wish[key as keyof ServiceInputs] === value);
    return isIn ? undefined : `generation ${generation} is ${JSON.stringify(wish)}`;
  });
  return reasons.length === 0 || !reasons.includes(undefined)
    ? reasons.join("; ") || "nothing was written"
    : undefined;
}

function wishOf(life: ServiceIncarnation, graph: SeenGraph): DesiredService | undefined {
  return life.asked.find(({ generation }) => generation === graph.serviceGeneration)?.wish;
}

function describe({ id, change, acknowledged }: Change): string {
  return `#${id} ${JSON.stringify(change)} (generation ${acknowledged?.generation})`;
}

/**
 * Returns the differences between the desired state and the actual machines and shared state. Empty once the cluster
 * has converged.
 */
export function settlementFindings(cluster: SimulatedCluster, witness: StateWitness): string[] {
  const findings: string[] = [];
  const wanted = new Map<string, string>();
  const claims = new Map<string, string>();
  for (const service of witness.services()) {
    const life = witness.current(service);
    const graph = life?.graphs.at(-1);
    if (!life) continue;
    const texts = cluster.shared.texts(`/namespaces/default/service/${service}`);
    if (!graph) {
      const documents = Object.keys(texts).filter((path) => /\/clout\.\d+$/.test(path));
      if (documents.length > 0) {
        findings.push(`${service} has graphs whose writes were never observed`);
      }
      continue;
    }
    for (const { generation, text } of life.graphs) {
      const path = `/namespaces/default/service/${service}/clout.${generation}`;
      if (texts[path] !== text) findings.push(`${path} differs from the content that was written`);
    }
    const wish = wishOf(life, graph);
    if (wish === undefined || wish.isDeleted) {
      // A permanently lost host cannot confirm that it has removed its instances.
      const waitsFor = graph.instances.filter(({ host }) => isGone(cluster, host));
      if (waitsFor.length > 0) continue;
      findings.push(`${service} was deleted but still exists`);
      continue;
    }
    findings.push(...serviceFindings(cluster, service, graph, wish, wanted, claims));
  }
  for (const host of cluster.hosts.filter(({ isPowered }) => isPowered)) {
    for (const { argv, unit, env } of host.machine.running()) {
      if (argv.includes(guardName)) continue;
      if (!wanted.has(`${host.name} ${unit}`)) {
        findings.push(
          `${unit} (${env.VERSION}) runs on ${host.name} but is not in the desired state`,
        );
      }
    }
  }
  findings.push(...claimFindings(cluster, claims));
  return findings;
}

function serviceFindings(
  cluster: SimulatedCluster,
  service: string,
  graph: SeenGraph,
  wish: ServiceInputs,
  wanted: Map<string, string>,
  claims: Map<string, string>,
): string[] {
  const findings: string[] = [];
  const running = graph.instances.filter(({ want }) => want === "running");
  const isAwaited = ({ id, handsOver }: SeenInstance) =>
    handsOver && running.some((next) => next.id === id && isGone(cluster, next.host));
  const webs = running.filter(({ vertex }) => vertex === "web");
  if (webs.length !== wish.count) {
    findings.push(`${service} has ${webs.length} instances in its graph and wants ${wish.count}`);
  }
  for (const instance of [...running, ...graph.instances.filter(isAwaited)]) {
    for (const { kind, key } of instance.claims) {
      const place = `${instance.host} ${kind}/${key}`;
      const holder = `${service}/${instance.id}`;
      if (claims.has(place)) {
        findings.push(`${place} is claimed by ${claims.get(place)} and ${holder}`);
      }
      claims.set(place, holder);
    }
  }
  // A job may be running at this moment.
  for (const instance of running.filter(({ vertex }) => isJob(vertex))) {
    wanted.set(`${instance.host} ${unitOf(service, instance)}`, "any");
  }
  for (const instance of running.filter(({ vertex }) => isProgram(vertex))) {
    const isBound = isPinnedToHost(instance.vertex);
    const unit = unitOf(service, instance);
    wanted.set(`${instance.host} ${unit}`, wish.version);
    const host = cluster.hosts.find(({ name }) => name === instance.host);
    const process = host?.machine.running().find((each) => each.unit === unit);
    const where = `${service}/${instance.id} (epoch ${instance.epoch}) on ${instance.host}`;
    if (!host?.isPowered) {
      // An instance that is pinned to the host, or has data on it, must not fail over.
      const isWaiting = isBound || heldOn(cluster, service, instance.host, graph).has(instance.id);
      if (!isWaiting) findings.push(`${where}: the host is gone`);
    } else if (!process) findings.push(`${where} does not run`);
    else if (process.env.VERSION !== wish.version) {
      findings.push(`${where} runs ${process.env.VERSION}, not ${wish.version}`);
    } else if (
      instance.vertex === "web" && !claims.has(`${instance.host} tcp/${process.env.PORT}`)
    ) {
      findings.push(`${where} uses port ${process.env.PORT} without a claim`);
    }
  }
  return findings;
}

function unitOf(service: string, { id }: SeenInstance): string {
  return `khutulun.${service}.${id}`;
}

function isGone(cluster: SimulatedCluster, host: string): boolean {
  return !cluster.hosts.some(({ name, isPowered }) => name === host && isPowered);
}

/** Checks that the claims on the shared disk match exactly the claims that instances need. */
function claimFindings(
  cluster: SimulatedCluster,
  claims: ReadonlyMap<string, string>,
): string[] {
  const findings: string[] = [];
  const found = new Set<string>();
  for (const [path, text] of Object.entries(cluster.shared.texts("/hosts"))) {
    const match = path.match(/^\/hosts\/([^/]+)\/claims\/([^/.][^/]*)\/([^/.][^/]*)$/);
    if (!match || isGone(cluster, match[1])) continue;
    const place = `${match[1]} ${match[2]}/${match[3]}`;
    const holder = (parseData(text) as JsonObject).holder as JsonObject;
    const name = `${holder.service}/${holder.instance}`;
    found.add(place);
    if (claims.get(place) !== name) {
      findings.push(`${place} is held by ${name} and belongs to ${claims.get(place) ?? "nobody"}`);
    }
  }
  for (const [place, holder] of claims) {
    if (!found.has(place) && !isGone(cluster, place.split(" ")[0])) {
      findings.push(`${place} of ${holder} is not claimed`);
    }
  }
  return findings;
}
