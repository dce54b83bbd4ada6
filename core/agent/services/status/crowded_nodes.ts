import { type Instance, isProgram, outermost, scheduleOf } from "../../../plan/mod.ts";
import type { ServiceState } from "../state/service_state.ts";

/** A node that has several replicas, all on one host. */
export interface CrowdedNode {
  readonly node: string;
  readonly host: string;
  readonly count: number;
  /** The id of the replica with the highest index. */
  readonly last: string;
}

/** Omits jobs, and nodes that run inside another node. */
export function crowdedNodesOf({ graph, instances }: ServiceState): CrowdedNode[] {
  const clout = graph?.spec.clout;
  const nodeOf = ({ vertex }: Instance): string => clout!.vertexes.get(vertex)!.name;
  const replicas = instances.filter(({ surge, vertex, want }) => {
    const node = clout?.vertexes.get(vertex);
    return want === "running" && !surge && isProgram(node) && scheduleOf(node) === undefined &&
      outermost(clout!, node!) === node;
  });
  return [...Map.groupBy(replicas, nodeOf)].flatMap(([node, own]) => {
    const { host, id: last } = own.at(-1)!;
    const isCrowded = own.length > 1 && own.every((each) => each.host === host);
    return isCrowded ? [{ node, host, count: own.length, last }] : [];
  });
}
