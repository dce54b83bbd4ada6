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
import {
  readServiceState,
  requireService,
  type ServiceState,
} from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";

const readsMax = 16;

export async function childrenOf(
  { store, summaries }: Pick<EngineContext, "store" | "summaries">,
  { namespace, service }: ServiceRef,
): Promise<ServiceRef[]> {
  try {
    const all = await summaries.all(namespace);
    return all.filter(({ view }) => view.parent?.service === service).map(({ view }) => view.ref);
  } catch {
    // A damaged service must not hide the other services, so read each service separately.
    const refs = await store.services(namespace);
    const found = await mapConcurrently(refs, readsMax, async (ref) => {
      const asked = await store.asked(ref).listed().catch(skipDamaged);
      return asked?.spec.asked.parent?.service === service ? [ref] : [];
    });
    return found.flat();
  }
}

/** Returns the children of a service, their children, and so on. Omits damaged services. */
export async function descendantsOf(
  context: Pick<EngineContext, "store" | "summaries">,
  parent: ServiceState,
): Promise<ServiceState[]> {
  // Replacing services can create a cycle of parent names.
  const found = new Map([[parent.ref.service, parent]]);
  for (const each of found.values()) {
    for (const ref of mayHaveChildren(each) ? await childrenOf(context, each.ref) : []) {
      const state = await readServiceState(context.store, ref).catch(skipDamaged);
      if (state && !found.has(ref.service)) found.set(ref.service, state);
    }
  }
  return [...found.values()].slice(1);
}

const deletionsMax = 8;

/**
 * Deletes and returns the children of a service that is being deleted. Their data is set aside, even if the parent's
 * data is purged. Tries all children before throwing the first error, because the parent must stay until every deletion
 * is recorded.
 */
export async function deleteChildren(
  context: Pick<EngineContext, "store" | "summaries">,
  parent: Pick<ServiceState, "ref" | "asked" | "graph">,
  remove: (child: ServiceRef, why: string) => Promise<unknown>,
  forget: readonly string[],
): Promise<readonly ServiceRef[]> {
  if (!mayHaveChildren(parent)) return [];
  const { store } = context;
  const errors: unknown[] = [];
  const children = await childrenOf(context, parent.ref);
  await mapConcurrently(children, deletionsMax, async (child) => {
    try {
      const state = await requireService(store, child, undefined, "newest");
      const isDeleting = await isBeingDeleted(store, state);
      if (!isDeleting || forget.length > 0) await remove(child, parentDeletedReason(parent.ref));
    } catch (error) {
      const code = error instanceof ProblemError ? error.problem.code : undefined;
      // A damaged child detects the parent's deletion after it is repaired.
      if (code !== "AGENT_SERVICE_UNKNOWN" && !isDamaged(error)) errors.push(error);
    }
  });
  if (errors.length > 0) throw errors[0];
  return children;
}

/** Whether the current or an earlier template of the service allows child services. */
export function mayHaveChildren({ asked, graph }: Pick<ServiceState, "asked" | "graph">): boolean {
  if (graph === undefined) return false;
  return asked?.spec.asked.hadChildren === true ||
    readControls(graph.spec.clout).some(({ services }) => services.length > 0);
}

/** Returns the names of a service's ancestors, starting with its parent. */
export async function ancestorsOf(
  { store }: { readonly store: Pick<Store, "asked"> },
  ref: ServiceRef,
): Promise<string[]> {
  const ancestors: string[] = [];
  let at = ref;
  while (true) {
    const parent = (await store.asked(at).listed().catch(skipDamaged))?.spec.asked.parent;
    // Replacing services can create a cycle of parent names.
    if (parent === undefined || ancestors.includes(parent.service)) return ancestors;
    ancestors.push(parent.service);
    at = { namespace: ref.namespace, service: parent.service };
  }
}

const namedMax = 5;

function formatServiceList(refs: readonly ServiceRef[]): string {
  const named = refs.slice(0, namedMax).map((each) => `"${formatServiceRef(each)}"`).join(", ");
  return refs.length > namedMax ? `${named} and ${refs.length - namedMax} more` : named;
}

/** Returns a warning that lists the child services that are deleted with their parent. */
export function childDeletionWarnings(children: readonly ServiceRef[]): Problem[] {
  if (children.length === 0) return [];

  return [problem("AGENT_CHILDREN_DELETED", {
    severity: "warning",
    what: `Its child services are deleted too: ${formatServiceList(children)}`,
  })];
}

/** Returns a warning if a user deploys a template under the name of an existing child service. */
export function childServiceWarnings(
  { ref, asked }: Pick<ServiceState, "ref" | "asked">,
): Problem[] {
  const parent = asked?.spec.deleting ? undefined : asked?.spec.asked.parent;
  if (parent === undefined) return [];
  return [problem("AGENT_CHILD_SERVICE", {
    severity: "warning",
    what: `"${formatServiceRef(ref)}" is a child service of "${parent.service}"`,
    why: `${parent.by} deployed it, and it will be deleted together with "${parent.service}"`,
    fix: "To deploy an independent service, choose a different name",
  })];
}

export function parentDeletedReason(parent: ServiceRef): string {
  return `its parent service "${formatServiceRef(parent)}" is deleted`;
}
