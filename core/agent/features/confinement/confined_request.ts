import type { Problem } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { readConfinement } from "../../services/confinement/read_confinement.ts";
import { unenforcingHosts } from "./unenforcing_hosts.ts";
import { confinementProblems } from "../../services/confinement/violations.ts";
import type { ValidatedDraft } from "../../engine/deploy_hooks.ts";

/** Returns the reasons why a confined namespace refuses a graph. Runs before any plugin or host is asked. */
export async function confinedRequestProblems(
  store: Store,
  { clout, instances, isAsBefore, resolver, state: { ref: { namespace } } }: ValidatedDraft,
): Promise<Problem[]> {
  if (instances !== undefined) return [];
  const grants = await readConfinement(store, namespace);
  if (grants === undefined) return [];
  const problems = confinementProblems(clout, { namespace, grants, resolver });
  // An older agent may have joined since. That must not prevent the failover of a service that was already checked.
  if (isAsBefore) return problems;
  const what = `Cannot deploy in the confined namespace "${namespace}"`;
  return [...problems, ...await unenforcingHosts(store, what)];
}
