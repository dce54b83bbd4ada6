import { visibleLine } from "../../../base/mod.ts";
import { skipDamaged, type Store } from "../../../store/mod.ts";
import { phaseOf, type ServiceState } from "./service_state.ts";

const instancesMax = 8;

/** Returns the lines that a service's running programs have reported in their attribute `status_lines`. */
export async function reportedStatus(
  store: Pick<Store, "reported">,
  state: ServiceState,
): Promise<string[]> {
  const reporters = state.instances.filter((each) =>
    each.want === "running" &&
    state.graph?.spec.clout.vertexes.get(each.vertex)?.properties.get("mesh") === true &&
    ["ready", "degraded"].includes(phaseOf(state, each))
  ).slice(0, instancesMax);
  const reports = await Promise.all(reporters.map(async ({ id, host }) => {
    const lines = (await store.reported(state.ref, host).read().catch(skipDamaged))?.attributes[id]
      ?.status_lines;
    return Array.isArray(lines) ? lines.map((line) => visibleLine(String(line))) : [];
  }));
  return [...new Set(reports.flat())];
}
