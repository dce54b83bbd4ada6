import { hasCapability, olderAgentProblem, type Problem, problem } from "../../../base/mod.ts";
import type { ConfinementGrants, Store } from "../../../store/mod.ts";

/** Returns a problem for each host that would not enforce a confinement. Hosts that are down count, because they may return. */
export async function unenforcingHosts(
  store: Store,
  what: string,
  { quotas, shares = [] }: ConfinementGrants,
): Promise<Problem[]> {
  const specs = await Promise.all((await store.hosts()).map((host) => store.host(host).read()));
  return specs.filter((each) => each !== undefined).flatMap((spec) => {
    const { confines, name } = spec;
    const where = { host: name };
    if (!hasCapability(spec, "confinement")) {
      return [olderAgentProblem(spec, "confinement", { what })];
    }
    if (quotas && !hasCapability(spec, "quotas")) {
      return [olderAgentProblem(spec, "quotas", { what })];
    }
    if (shares.length > 0 && !hasCapability(spec, "share-grants")) {
      return [olderAgentProblem(spec, "share-grants", { what })];
    }
    if (confines) return [];
    const why = `The agent of host "${name}" cannot give services their own users and sandboxes`;
    const fix = "Confinement needs agents that run as root, without --root, on hosts with systemd";
    return [problem("AGENT_CONFINEMENT", { what, where, why, fix })];
  });
}
