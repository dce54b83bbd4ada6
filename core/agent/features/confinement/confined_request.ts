import type { Problem } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { readConfinement } from "./read_confinement.ts";
import { unenforcingHosts } from "./unenforcing_hosts.ts";
import { confinementProblems } from "./violations.ts";
import type { ValidatedDraft } from "../../engine/deploy_hooks.ts";
import { quotaProblems } from "./reservations.ts";

/** Returns the reasons why a confined namespace refuses a graph. The rules are checked before placement, and the quotas afterwards. */
export async function confinedRequestProblems(
  store: Store,
  draft: ValidatedDraft,
): Promise<Problem[]> {
  const { clout, instances, isAsBefore, resolver, state: { ref } } = draft;
  const { namespace } = ref;
  const grants = await readConfinement(store, namespace);
  if (grants === undefined) return [];
  if (instances !== undefined) return await quotaProblems(store, grants.quotas ?? {}, draft);
  const problems = confinementProblems(clout, { ref, grants, resolver });
  // An older agent may have joined since. That must not prevent the failover of a service that was already checked.
  if (isAsBefore) return problems;
  const what = `Cannot deploy in the confined namespace "${namespace}"`;
  return [...problems, ...await unenforcingHosts(store, what, grants)];
}
