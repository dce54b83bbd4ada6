/** Reads the status of relationship scripts, which the host of either end of a relationship reports. */
import type { Instance } from "../../../plan/mod.ts";
import { hasScripts, scriptsItemId } from "./edge_scripts.ts";
import type { ServiceState } from "./service_state.ts";
import { instanceKey, wire } from "./wiring.ts";

/** Returns a script item of a running source that has yet to succeed in this generation. Skips down hosts and `exceptHost`. */
export function unfinishedScripts(
  { away, graph, instances, observed }: ServiceState,
  source: Instance,
  exceptHost?: string,
): string | undefined {
  const edges = graph?.spec.clout.vertexes.get(source.vertex)?.edges ?? [];
  if (!edges.some((edge) => hasScripts(edge, "target") || hasScripts(edge, "source"))) return;
  for (const link of wire(graph!.spec.clout, instances).outgoing.get(instanceKey(source)) ?? []) {
    for (const side of ["target", "source"] as const) {
      const { host } = link[side];
      if (link.target.want !== "running" || !hasScripts(link.edge, side)) continue;
      if (host === exceptHost || away.has(host)) continue;
      const id = scriptsItemId(link.id, side);
      const { acted = 0, items = [] } = observed.get(host) ?? {};
      const { busy, outdated, phase = "ready" } = items.find((each) => each.id === id) ?? {};
      if (acted < graph!.generation || phase !== "ready" || (busy ?? outdated)) return id;
    }
  }
}
