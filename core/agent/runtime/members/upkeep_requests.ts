import { fail, ProblemError, type ServiceRef } from "../../../base/mod.ts";
import type { MembersContext } from "./members_context.ts";

/** What agents ask of each other so that their cluster looks after itself. */
export type UpkeepRequest =
  /** A document of the upkeep has changed: it is to be read now, not within a minute. */
  | { readonly ask: "look" }
  | { readonly ask: "state" }
  /** Fails if the host cannot be rebooted. An older agent, which would leave its data in place, rejects `withData`. */
  | { readonly ask: "reboot"; readonly withData?: true }
  | { readonly ask: "challenges"; readonly challenges: Challenges }
  /** Takes a new authority (PEM), and does with it what the state says of its rotation. */
  | { readonly ask: "authority"; readonly certificate: string; readonly privateKey: string }
  | { readonly ask: "backup"; readonly task: BackupTask };

/** What a host is to answer an ACME server for a few minutes. */
export interface Challenges {
  readonly port: number;
  /** By token; null for one that is over. */
  readonly answers: Readonly<Record<string, string | null>>;
}

/** Asked again and again, with the same `id`, until the answer has results. */
export interface BackupTask {
  readonly id: string;
  /** `fetch` makes a directory of a backup, among those that the host has set aside. */
  readonly do: "make" | "trial" | "fetch";
  readonly ref: ServiceRef;
  readonly policy: string;
  readonly directories: readonly string[];
  /** A name, or `latest`. */
  readonly backup?: string;
  readonly by?: string;
  readonly newRepository?: boolean;
}

/** A backup that was made or read. */
export interface BackupResult {
  readonly directory: string;
  readonly host: string;
  readonly backup: string;
  /** When it was made, RFC 3339. */
  readonly made: string;
  readonly to: string;
  readonly tookMs: number;
  readonly isOnSameDisk?: true;
  /** A fault of the repository that did not prevent the backup. */
  readonly warning?: string;
  /** Of a trial: how much it has, and the last line of the check, where there is one. */
  readonly sizeBytes?: number;
  readonly checked?: string;
  /** Of one that was fetched. */
  readonly copy?: { readonly copy: string; readonly at: string };
}

/** Each request has its own fields of this. */
export interface UpkeepAnswer {
  /** Of `state`: the host cannot write the shared state … */
  readonly hasLostState?: boolean;
  /** … and has tried in vain to tell receivers of it. */
  readonly cannotSend?: boolean;
  readonly needsReboot?: boolean;
  readonly backups?: readonly BackupResult[];
}

/** Asks the agent of another host, without a look into the state. `doing` is for the problem: `make a backup`. */
export async function askUpkeep(
  { membership, peers }: Pick<MembersContext, "membership" | "peers">,
  host: string,
  request: UpkeepRequest,
  doing: string,
): Promise<UpkeepAnswer> {
  const api = membership.api(host);
  const liveness = membership.liveness(host);
  const what = `Cannot ${doing} on host "${host}"`;
  if (api === undefined || liveness === "dead" || liveness === "left") {
    fail("AGENT_PEER_UNREACHABLE", {
      what,
      where: { host },
      why: "The host is down",
      fix: `Start host "${host}", then try again`,
    });
  }
  try {
    return await peers.of({ id: host, api }).upkeep(request);
  } catch (error) {
    const code = error instanceof ProblemError && error.problem.code;
    if (code !== "API_NOT_FOUND" && !(code === "API_BAD_REQUEST" && "withData" in request)) {
      throw error;
    }
    fail("AGENT_HOST_OLDER", {
      what,
      where: { host },
      why: "Its agent is of an older version",
      fix: "Upgrade it first: run khutulun install on that host. Services keep running",
    });
  }
}

/** Tells other hosts to check now. A host that is not reached checks a little later anyway. */
export function askToLook(
  context: Pick<MembersContext, "host" | "membership" | "peers">,
  hosts: readonly string[],
): void {
  for (const host of new Set(hosts)) {
    if (host !== context.host) askUpkeep(context, host, { ask: "look" }, "look").catch(() => {});
  }
}
