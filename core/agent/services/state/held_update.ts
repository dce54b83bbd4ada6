import type { Instance } from "../../../plan/mod.ts";
import { phaseOf, type ServiceState, whyOutdated } from "./service_state.ts";
import type { ServiceView } from "./views.ts";

const namedMax = 5;

/** Returns the replicas of the nodes whose update is held, by version, or `undefined` if no update is held. */
export function viewHold(state: ServiceState): ServiceView["held"] {
  const { graph, instances } = state;
  if (graph === undefined || !instances.some(({ onHold }) => onHold)) return undefined;
  const { clout } = graph.spec;
  const nodeOf = ({ vertex }: Instance) => clout.vertexes.get(vertex)?.name;
  const nodes = new Set(instances.filter(({ onHold }) => onHold).map(nodeOf));
  const replicas = instances.filter((each) => each.want === "running" && nodes.has(nodeOf(each)));
  // A replica on hold gets the new version if the agent has to start it.
  const isUpdated = (each: Instance) =>
    !each.onHold ||
    phaseOf(state, each) === "ready" && whyOutdated(state, each) === undefined &&
      state.observed.get(each.host)?.acted === graph.generation;
  return {
    canaries: replicas.filter(isUpdated).map(({ id }) => id),
    waiting: replicas.filter((each) => !isUpdated(each)).map(({ id }) => id),
  };
}

/** Describes a held update in one line. Returns `undefined` if no update is held. */
export function describeHold(state: ServiceState): string | undefined {
  const held = viewHold(state);
  if (held === undefined) return undefined;
  const describe = (ids: readonly string[], version: string) =>
    ids.length === 0 ? [] : `${version} version on ${names(ids)}`;
  const parts = [describe(held.canaries, "new"), describe(held.waiting, "old")].flat();
  return `The update is held: ${parts.join("; ")}`;
}

function names(ids: readonly string[]): string {
  const rest = ids.length - namedMax;
  return `${ids.slice(0, namedMax).join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
}
