import type { Problem } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { readConfinement } from "../../services/confinement/read_confinement.ts";
import { unenforcingHosts } from "../../services/confinement/unenforcing_hosts.ts";
import { confinementProblems } from "../../services/confinement/violations.ts";
import type { PlacementRequest } from "./placement.ts";

/** Returns the reasons why a confined namespace refuses a graph. Runs before any plugin or host is asked. */
export async function confinedRequestProblems(
  store: Store,
  { change, clout, resolver, state: { ref: { namespace } } }: PlacementRequest,
): Promise<Problem[]> {
  const grants = await readConfinement(store, namespace);
  if (grants === undefined) return [];
  const problems = confinementProblems(clout, { namespace, grants, resolver });
  // An older agent may have joined since. That must not prevent the failover of a service that was already checked.
  if (change.isAsBefore) return problems;
  const what = `Cannot deploy in the confined namespace "${namespace}"`;
  return [...problems, ...await unenforcingHosts(store, what)];
}
