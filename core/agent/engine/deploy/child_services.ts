import {
  formatServiceRef,
  mapConcurrently,
  type Problem,
  problem,
  ProblemError,
  type ServiceRef,
} from "../../../base/mod.ts";
import { readControls } from "../../../plan/mod.ts";
import { isDamaged, skipDamaged, type Store } from "../../../store/mod.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import { requireService, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";

/** How many services are read at the same time. */
const readsMax = 16;

/** Returns the child services of a service, by name. */
export async function childrenOf(
  context: Pick<EngineContext, "store" | "summaries">,
  { namespace, service }: ServiceRef,
): Promise<ServiceRef[]> {
  const { store, summaries } = context;
  try {
    const all = await summaries.all(namespace);
    return all.filter(({ view }) => view.parent?.service === service).map(({ view }) => view.ref);
  } catch {
    // A service that is damaged keeps no other from being found.
    const refs = await store.services(namespace);
    const found = await mapConcurrently(refs, readsMax, async (ref) => {
      const asked = await store.asked(ref).listed().catch(skipDamaged);
      return asked?.spec.asked.parent?.service === service ? [ref] : [];
    });
    return found.flat();
  }
}

/** How many child services are deleted at the same time. */
const deletionsMax = 8;

/**
 * Has the child services of a service deleted, which is deleted itself. Their data is set aside, also where that of their parent is
 * purged. Returns them. Throws the first problem once all have been tried: until each of them knows, their parent is to stay.
 */
export async function deleteChildren(
  context: Pick<EngineContext, "store" | "summaries">,
  parent: Pick<ServiceState, "ref" | "asked" | "graph">,
  { forget, remove }: {
    /** Hosts that do not come back. */
    readonly forget: readonly string[];
    readonly remove: (child: ServiceRef, why: string) => Promise<unknown>;
  },
): Promise<readonly ServiceRef[]> {
  if (!mayHaveChildren(parent)) return [];
  const { store } = context;
  const errors: unknown[] = [];
  const children = await childrenOf(context, parent.ref);
  await mapConcurrently(children, deletionsMax, async (child) => {
    try {
      const isGoing = await isBeingDeleted(
        store,
        await requireService(store, child, undefined, "newest"),
      );
      if (!isGoing || forget.length > 0) await remove(child, whyWithParent(parent.ref));
    } catch (error) {
      const code = error instanceof ProblemError ? error.problem.code : undefined;
      // One that is damaged sees to it itself, once it is repaired.
      if (code !== "AGENT_SERVICE_UNKNOWN" && !isDamaged(error)) errors.push(error);
    }
  });
  if (errors.length > 0) throw errors[0];
  return children;
}

/** Whether a service may have child services, by its present template or an earlier one. */
export function mayHaveChildren({ asked, graph }: Pick<ServiceState, "asked" | "graph">): boolean {
  if (graph === undefined) return false;
  return asked?.spec.asked.hadChildren === true ||
    readControls(graph.spec.clout).some(({ services }) => services.length > 0);
}

/** Returns the services above a service, the nearest first. */
export async function servicesAbove(
  { store }: { readonly store: Pick<Store, "asked"> },
  ref: ServiceRef,
): Promise<string[]> {
  const above: string[] = [];
  let at = ref;
  while (true) {
    const parent = (await store.asked(at).listed().catch(skipDamaged))?.spec.asked.parent;
    // Names may come again where services were replaced: nothing is followed in a circle.
    if (parent === undefined || above.includes(parent.service)) return above;
    above.push(parent.service);
    at = { namespace: ref.namespace, service: parent.service };
  }
}

/** How many services are named. */
const namedMax = 5;

/** Tells who deletes a service which others go with it. */
export function tellChildren(children: readonly ServiceRef[]): Problem[] {
  if (children.length === 0) return [];
  const named = children.slice(0, namedMax).map((each) => `"${formatServiceRef(each)}"`);
  const more = children.length > namedMax ? ` and ${children.length - namedMax} more` : "";
  return [problem("AGENT_CHILDREN_DELETED", {
    severity: "warning",
    what: `Its child services are deleted too: ${named.join(", ")}${more}`,
  })];
}

/** Warns who deploys a template under the name of a child service, perhaps without knowing that there is one. */
export function warnOfParent({ ref, asked }: Pick<ServiceState, "ref" | "asked">): Problem[] {
  const parent = asked?.spec.deleting ? undefined : asked?.spec.asked.parent;
  if (parent === undefined) return [];
  return [problem("AGENT_CHILD_SERVICE", {
    severity: "warning",
    what: `"${formatServiceRef(ref)}" is a child service of "${parent.service}"`,
    why: `${parent.by} has deployed it, and it is deleted with "${parent.service}"`,
    fix: "Choose another name for a service of your own",
  })];
}

/** Says why a child service is deleted with its parent. */
export function whyWithParent(parent: ServiceRef): string {
  return `its parent service "${formatServiceRef(parent)}" is deleted`;
}
