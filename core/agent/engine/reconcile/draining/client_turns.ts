/**
 * How long a drain is postponed for clients in a rolling update. A client that waits for its turn gets no rendered files, because the
 * graph has only its new version. It therefore uses a draining replica until its turn has come.
 */
import { formatServiceRef, type WaitReason } from "../../../../base/mod.ts";
import { type Instance, partsOfInstanceId, readUpdateRules } from "../../../../plan/mod.ts";
import type { HostFacts } from "../../../../plugin/mod.ts";
import { readHealthChecks, startDefaultMs } from "../../../services/items/health.ts";
import {
  clientsOfReplica,
  placedServiceOf,
  qualifiedName,
} from "../../../services/items/replica_clients.ts";
import {
  observedHere,
  type ServiceState,
  whyOutdated,
} from "../../../services/state/service_state.ts";
import type { Client } from "./idle_ports.ts";

/** A stage of the rolling update of a client's node. */
export interface UpdateStage {
  /** Changes whenever the update advances. */
  readonly key: string;
  /** The client's node, as the replica's service names it. A front of another namespace stays anonymous. */
  readonly node: string;
  /** How long the replica waits for the next stage, including its drain. */
  readonly waitMs: number;
}

export interface Postponement {
  /** The keys of the stages that have postponed the drain. */
  readonly stageKeys: ReadonlySet<string>;
  /** Set while the drain is postponed. */
  readonly current?: { readonly untilMs: number; readonly reason: WaitReason };
}

/** Postpones a drain of `drainMs` once for each stage. */
export function postponementFor(
  stages: readonly UpdateStage[],
  before: Postponement | undefined,
  nowMs: number,
  drainMs: number,
): Postponement {
  const untilMs = Math.max(
    before?.current?.untilMs ?? nowMs,
    ...stages.filter(({ key }) => !before?.stageKeys.has(key))
      .map(({ waitMs }) => nowMs + waitMs - drainMs),
  );
  const stageKeys = new Set([...before?.stageKeys ?? [], ...stages.map(({ key }) => key)]);
  if (stages.length === 0 || untilMs <= nowMs) return { stageKeys };
  const nodes = stages.map(({ node }) => node).join(", ");
  const why = `it keeps running until all replicas of ${nodes} have been updated`;
  return { stageKeys, current: { untilMs, reason: { code: "WAIT_USED", why } } };
}

/** Returns the stages of the updates in which the given clients of a replica wait for their turn. */
export function awaitedStages(
  replica: Instance,
  owner: ServiceState,
  clients: readonly Client[],
  host: Pick<HostFacts, "systemd">,
): UpdateStage[] {
  const waiting = clients.filter(({ instance, isNetwork, service }) =>
    !isNetwork && instance.want === "running" && !instance.onHold &&
    whyOutdated(service, instance) !== undefined
  );
  const byNode = new Map(waiting.map((each) => [nodeKey(each), each]));
  const nameOf = ({ instance, service: { ref }, isFront }: Client): string =>
    isFront && ref.namespace !== owner.ref.namespace
      ? "a front"
      : qualifiedName(nodeOf(instance), ref, owner.ref);
  // If the replica's node is a client of its client, each update would wait for the other.
  const isMutual = ({ instance, service }: Client): boolean =>
    clientsOfReplica(instance, placedServiceOf(service), placedServiceOf(owner), host)
      .some((each) => nodeOf(each) === nodeOf(replica));
  return [...byNode.values()].filter((each) => !isMutual(each))
    .flatMap((each) => stageOf(nameOf(each), each) ?? []);
}

function stageOf(name: string, client: Client): UpdateStage | undefined {
  const { instance, service } = client;
  const node = nodeOf(instance);
  const others = service.instances.filter((each) =>
    each !== instance && each.want === "running" && nodeOf(each) === node
  );
  if (others.length === 0) return undefined;
  const { generation, spec: { clout } } = service.graph!;
  const isUpdated = (each: Instance): boolean => {
    const status = observedHere(service, each);
    return status?.phase === "ready" && status.outdated === undefined &&
      service.observed.get(each.host)?.acted === generation;
  };
  const updated = others.filter(isUpdated).length;
  const key = `${nodeKey(client)} ${generation} ${updated}`;
  const startMs = readHealthChecks(clout).get(node)?.startMs ?? startDefaultMs;
  // The new client may be healthy only with the new server, so the server must have time to start before that client fails.
  if (updated === 0) return { key, node: name, waitMs: startMs / 2 };
  const { minUptimeMs = 0, pauseMs = 0 } =
    readUpdateRules(clout, service.asked?.spec.update).get(node) ?? {};
  return { key, node: name, waitMs: minUptimeMs + pauseMs + startMs };
}

function nodeKey({ instance, service }: Client): string {
  return `${formatServiceRef(service.ref)} ${nodeOf(instance)}`;
}

function nodeOf({ id }: Instance): string {
  return partsOfInstanceId(id).node;
}
