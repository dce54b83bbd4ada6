/** Finds the port numbers that instances hold. Each is a text that is unique in the cluster. */
import { outermost } from "../graph/inside.ts";
import { followsOf } from "../graph/node_kinds.ts";
import type { Instance } from "./instance.ts";
import type { PlacedGraph } from "./links.ts";

/** Returns the ports of a program, or of the pod or container in which the program runs. A tombstone's ports are tombstones. */
export function portsHeldBy({ clout, instances }: PlacedGraph, program: Instance): string[] {
  const { handover, host, index, want } = program;
  if (handover) return handover.ports.map(({ kind, number }) => `${host} ${kind} ${number}`);
  const vertex = clout.vertexes.get(program.vertex);
  const targets = (vertex ? outermost(clout, vertex).edges : []).map(({ target }) => target)
    .filter((target) => followsOf(clout.vertexes.get(target)!) === "instance");
  if (targets.length === 0) return [];
  return instances.filter((each) =>
    each.host === host && each.index === index && targets.includes(each.vertex) &&
    (each.want === "absent") === (want === "absent")
  ).flatMap(portsClaimedBy);
}

/** Returns the port of a port instance. The list is empty for other instances. */
export function portsClaimedBy({ claims, host }: Instance): string[] {
  return claims.filter(({ name }) => name === "port").map(({ key, kind }) =>
    `${host} ${kind} ${key}`
  );
}
