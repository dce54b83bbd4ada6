import {
  message,
  type Problem,
  type ProblemCode,
  ProblemError,
  suggest,
  withParts,
} from "../../../../base/mod.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import { forgetClusterCommand } from "../../../runtime/context/forget.ts";
import { HostTrust } from "../../security/trust/host_trust.ts";
import { joinCluster, type JoinOptions } from "./join.ts";
import { hostIdOf, type JoinPorts, type Seeded } from "./seed.ts";

/**
 * Recreates `agent.yaml` for a host that still has a cluster's keys, for example after a restore. Returns `undefined`
 * if there are no keys. Fails with `TRUST_HOST_BELONGS`, changing nothing, if shared storage is not that cluster's: its
 * CA must not seed another cluster.
 */
export async function rejoinWithKeys(
  ports: JoinPorts,
  options: AgentOptions,
  place: Pick<JoinOptions, "address" | "isAddressGiven">,
): Promise<Seeded | undefined> {
  const identity = await HostTrust.readIdentity(ports.files, options);
  if (identity === undefined) return undefined;
  const { cluster: id, host: hostName = hostIdOf(options) } = identity;
  try {
    return await joinCluster(ports, { ...options, hostName }, { ...place, cluster: id });
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    throw new ProblemError(explain(error.problem, options, id));
  }
}

const wrongStateCodes: readonly ProblemCode[] = [
  "STATE_MISSING",
  "STATE_EMPTY",
  "STATE_NOT_A_CLUSTER",
  "STATE_OTHER_CLUSTER",
];

/** Rewrites a join error for a host that already has keys, because the fix differs. */
function explain(problem: Problem, options: AgentOptions, cluster: string): Problem {
  const { own, state } = options;
  if (problem.code === "AGENT_NAME_ALIVE") {
    const fix = message(
      `If this machine is a copy of that one, remove its membership of that cluster: ${
        forgetClusterCommand(options)
      }; `,
      "then ",
      suggest("join TOKEN"),
    );
    return withParts({ ...problem, fix });
  }
  if (!wrongStateCodes.includes(problem.code)) return problem;
  return withParts({
    ...problem,
    code: "TRUST_HOST_BELONGS",
    what: "Cannot seed a cluster: the host already has the keys of a cluster",
    why:
      `The keys in "${own}/trust" belong to cluster ${cluster}, whose state is not in "${state}"`,
    fix: message(
      "Name the directory of that cluster's state: ",
      suggest("seed --state DIR"),
      `. To make the host forget that cluster: ${forgetClusterCommand(options)}`,
    ),
  });
}
