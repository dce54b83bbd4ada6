/** Checks the shares of a grant, because a deployer could not correct a wrong path. */
import { type Problem, problem } from "../../../base/mod.ts";
import type { ConfinementGrants } from "../../../store/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { readShares } from "../../services/data/host_shares.ts";

const isWithin = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(`${directory}/`);

export function sharesInState(
  what: string,
  state: string,
  { shares = [] }: ConfinementGrants,
): Problem[] {
  return shares.filter((path) => isWithin(path, state)).map((path) =>
    problem("AGENT_CONFINEMENT", {
      what,
      why: `"${path}" is part of the cluster's state`,
      fix: "Grant another share, or a directory beside the state",
    })
  );
}

/** Only a warning, because the share may exist only on other hosts. */
export async function shareWarnings(
  { files, options }: Kernel,
  { shares = [] }: ConfinementGrants,
): Promise<Problem[]> {
  const mounted = shares.length > 0 ? await readShares(files) : [];
  return shares.filter((path) => !mounted.some(({ at }) => isWithin(path, at))).map((path) =>
    problem("AGENT_CONFINEMENT", {
      severity: "warning",
      what: `"${path}" is not on a share`,
      where: { host: options.hostName },
      why: "The users of a shared volume run only on hosts that have its share",
      fix: "Correct the path, or add the share to /etc/fstab",
    })
  );
}
