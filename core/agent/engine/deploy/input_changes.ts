import { sameJson } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { abbreviateValue } from "../../../mesh/mod.ts";
import { readControls } from "../../../plan/mod.ts";
import type { AskedSpec, InputChange, Store } from "../../../store/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { valueToJson } from "../../services/state/values.ts";

/** The length of an input's change history: enough to detect two writers that undo each other's changes. */
const changesMax = 8;

type InputChanges = NonNullable<AskedSpec["inputs"]>;

/** Returns the input change history of the deployed graph. Ignores a newer request that has no graph yet. */
export async function inputChangesOf(
  store: Pick<Store, "asked">,
  { ref, asked, graph }: Pick<ServiceState, "ref" | "asked" | "graph">,
): Promise<InputChanges> {
  if (!asked || !graph) return {};
  const { serviceGeneration } = graph.spec;
  const request = asked.generation === serviceGeneration
    ? asked
    : await store.asked(ref).at(serviceGeneration);
  return request?.spec.asked.inputs ?? {};
}

/**
 * Returns the change history for a new graph, for the inputs that instances may change. A change that the newest
 * request has recorded keeps its author. Long values are abbreviated, because they are only compared.
 */
export function withNewChanges(
  { known, asked }: { readonly known: InputChanges; readonly asked: InputChanges },
  { before, after }: { readonly before: Clout; readonly after: Clout },
  change: Omit<InputChange, "from" | "to">,
): InputChanges {
  const names = new Set(readControls(after).flatMap(({ inputs }) => inputs));
  const all = [...names].map((name): [string, readonly InputChange[]] => {
    const [from, to] = [before, after].map(({ service }) =>
      abbreviateValue(valueToJson(service.inputs.get(name) ?? null))
    );
    const earlier = known[name] ?? [];
    if (sameJson(from, to)) return [name, earlier];
    const there = asked[name] ?? [];
    const isThere = there.length > 0 && sameJson(there.at(-1)!.to, to);
    return [name, isThere ? there : [...earlier, { ...change, from, to }].slice(-changesMax)];
  });
  return Object.fromEntries(all.filter(([, changes]) => changes.length > 0));
}
