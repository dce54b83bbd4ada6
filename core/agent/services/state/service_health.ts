import { lowerFirst, withParts } from "../../../base/mod.ts";
import {
  type Copies,
  copiesOf,
  externalNodesIn,
  type Instance,
  isProgram,
  nodesOnEachHost,
  partsOfInstanceId,
  scheduleOf,
  servesSites,
} from "../../../plan/mod.ts";
import { failurePartsOf } from "./failure_parts.ts";
import { stateOf } from "./make_views.ts";
import {
  isRemoved,
  isStranded,
  observedHere,
  phaseOf,
  type ServiceState,
} from "./service_state.ts";
import { logExcerpt } from "./log_excerpt.ts";
import { templateFix, viewConnection } from "./view_connections.ts";
import type { FailureParts, State } from "./views.ts";
import { dataDirectories, hasData } from "./why_not_ready.ts";
import { awaitedLinks, instanceKey, type Link, wire, type Wiring } from "./wiring.ts";

/** A service's health without its graph: the hosts and states of its programs, and its issues. */
export interface ServiceHealth {
  /** The hosts of the programs, by state and node. */
  readonly copies: Readonly<Partial<Record<State, Readonly<Record<string, readonly string[]>>>>>;
  readonly troubles: readonly InstanceIssue[];
}

/** An instance that has failed or is waiting. */
export interface InstanceIssue extends FailureParts {
  readonly id: string;
  readonly host: string;
  /** `lost`: the host is down. `held`: a relationship has failed, and the template must be corrected. */
  readonly how: "failed" | "held" | "job" | "lost" | "waits";
  readonly since?: string;
  readonly code?: string;
  readonly restarts?: number;
  readonly isProgram?: true;
  readonly isFront?: true;
  /** The instance has data on a host that is down. */
  readonly hasData?: true;
  /** The directories that hold the instance's data. */
  readonly directories?: readonly string[];
  /** The remaining copies of those directories that are replicated. */
  readonly replicated?: Readonly<Record<string, Copies>>;
  /** The instance's host is down, and no other host can take the instance. */
  readonly isStranded?: true;
  /** The node runs on each host, so the instance does not fail over. */
  readonly isOnEach?: true;
  /** The awaited dependencies: instance ids in this service, or `service/node` in another service. */
  readonly needs?: readonly string[];
}

export function serviceHealthOf(state: ServiceState): ServiceHealth {
  const { graph, instances } = state;
  const vertexes = graph?.spec.clout.vertexes;
  const present = instances.filter((each) => each.want !== "absent" || !isRemoved(state, each));
  const copies: Partial<Record<State, Record<string, string[]>>> = {};
  for (const each of present) {
    if (!isProgram(vertexes?.get(each.vertex))) continue;
    const nodes = copies[stateOf(state, each)] ??= {};
    (nodes[partsOfInstanceId(each.id).node] ??= []).push(each.host);
  }
  const unready = present.filter((each) => ["failed", "waits"].includes(stateOf(state, each)));
  return { copies, troubles: unready.length === 0 ? [] : issuesOf(state, unready) };
}

function replicatedOf(state: ServiceState, instance: Instance): Pick<InstanceIssue, "replicated"> {
  const placed = { clout: state.graph!.spec.clout, instances: state.instances };
  const found = dataDirectories(state, instance).flatMap((id) => {
    const copies = copiesOf(placed, id, (host) => state.away.has(host));
    return copies ? [[id, copies] as const] : [];
  });
  return found.length > 0 ? { replicated: Object.fromEntries(found) } : {};
}

function issuesOf(state: ServiceState, unready: readonly Instance[]): InstanceIssue[] {
  if (state.graph === undefined) return [];
  const { clout } = state.graph.spec;
  const wiring = wire(clout, state.instances);
  const others = externalNodesIn(clout);
  const onEach = nodesOnEachHost(clout);
  return unready.map((each) => {
    const vertex = clout.vertexes.get(each.vertex);
    const phase = phaseOf(state, each);
    const how = phase === "lost" ? "lost" : stateOf(state, each) === "waits" ? "waits" : "failed";
    const links = how === "waits" ? wiring.outgoing.get(instanceKey(each)) ?? [] : [];
    const needs = [
      ...awaitedLinks(links, () => false).map(({ target }) => target)
        .filter((target) => phaseOf(state, target) !== "ready").map(({ id }) => id),
      ...(how === "waits" ? vertex?.edges ?? [] : []).flatMap(({ target }) => {
        const other = others.get(target);
        return other === undefined ? [] : [`${other.service}/${other.node}`];
      }),
    ];
    const held = needs.length === 0 ? whyHeld(state, wiring, links) : undefined;
    return {
      id: each.id,
      host: each.host,
      how: held ? "held" : how === "failed" && scheduleOf(vertex) !== undefined ? "job" : how,
      ...held,
      ...(held && { since: observedHere(state, each)?.since }),
      ...(isProgram(vertex) && { isProgram: true }),
      ...(servesSites(vertex) && { isFront: true }),
      ...(how === "lost" && hasData(state, each) &&
        { hasData: true, directories: dataDirectories(state, each), ...replicatedOf(state, each) }),
      ...(how === "lost" && isStranded(state, each) && { isStranded: true }),
      ...(onEach.includes(partsOfInstanceId(each.id).node) && { isOnEach: true }),
      ...(needs.length > 0 && { needs: [...new Set(needs)] }),
      ...(how === "failed" && failureOf(state, each)),
    };
  });
}

/** Returns the reason if a relationship has failed although its target is ready, which blocks the source's start. */
function whyHeld(
  state: ServiceState,
  wiring: Wiring,
  links: readonly Link[],
): Pick<InstanceIssue, "reason" | "fix" | "parts"> | undefined {
  for (const link of links) {
    const { phase, why } = viewConnection(state, wiring, link);
    if (phase !== "failed" || !why || phaseOf(state, link.target) !== "ready") continue;
    const reason = `Its requirement "${link.edge.name}" leads to ${link.target.id}: ${
      lowerFirst(why)
    }`;
    return withParts({ reason, fix: templateFix });
  }
}

function failureOf(state: ServiceState, instance: Instance): Partial<InstanceIssue> {
  const { since, failedSince = since, code, restarts } = observedHere(state, instance) ?? {};
  const { log, ...parts } = failurePartsOf(state, instance);
  const lines = logExcerpt(log ?? []);
  return {
    ...(failedSince !== undefined && { since: failedSince }),
    ...(code !== undefined && { code }),
    ...parts,
    ...(lines.length > 0 && { log: lines }),
    ...(restarts && { restarts }),
  };
}
