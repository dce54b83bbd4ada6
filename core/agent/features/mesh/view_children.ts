import { mapAtOnce, type ServiceRef } from "../../../base/mod.ts";
import type { EngineContext } from "../../engine/engine_context.ts";
import type { ChildView } from "./mesh_use_cases.ts";

/** How many requests are read at the same time. */
const readsMax = 16;

/** Returns the child services of a service, by name. */
export async function viewChildren(
  { store, summaries }: Pick<EngineContext, "store" | "summaries">,
  parent: ServiceRef,
): Promise<readonly ChildView[]> {
  const children = (await summaries.all(parent.namespace)).flatMap(({ view }) =>
    view.parent?.service === parent.service ? [{ ...view, parent: view.parent }] : []
  );
  return await mapAtOnce(children, readsMax, async (view): Promise<ChildView> => {
    const { ref, template, parent: { by }, generation, phase, why } = view;
    const { inputs = {} } = (await store.asked(ref).listed())?.spec ?? {};
    const facts = { service: ref.service, template, inputs, by, generation, phase };
    return { ...facts, ...(why !== undefined && { why }) };
  });
}
