/** Sends one question to several hosts. A host that does not answer has the result "unknown", which callers must not take as "no". */
import {
  formatDurationMs,
  mapConcurrently,
  parseEndpoint,
  type Problem,
  problem,
  ProblemError,
} from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { MembersContext } from "./members_context.ts";

const hostsAtOnceMax = 64;

export type HostAnswer<T> =
  | { readonly value: T; readonly unknown?: undefined }
  | { readonly value?: undefined; readonly unknown: Problem };

type Peer = ReturnType<MembersContext["peers"]["of"]>;

export interface Question<T> {
  /** The total timeout for all other hosts. */
  readonly timeoutMs: number;
  readonly local: () => Promise<T>;
  readonly remote: (peer: Peer) => Promise<T>;
}

/** Returns an answer for every host. Only hosts that are alive are asked. */
export async function askHosts<T>(
  context: MembersContext & { readonly clock: Pick<Clock, "sleep"> },
  hosts: Iterable<string>,
  { timeoutMs, local, remote }: Question<T>,
): Promise<ReadonlyMap<string, HostAnswer<T>>> {
  const finished = new AbortController();
  const late = unknown(`It did not answer within ${formatDurationMs(timeoutMs)}`);
  const timeout = context.clock.sleep(timeoutMs, finished.signal).catch(() => {}).then(() => {
    finished.abort();
    return late;
  });
  const ask = async (host: string): Promise<HostAnswer<T>> => {
    if (host === context.host) return { value: await local() };
    if (context.membership.liveness(host) === "suspect") return unknown("It does not answer");
    return finished.signal.aborted
      ? late
      : await Promise.race([askHost(context, host, remote), timeout]);
  };
  const asked = mapConcurrently(
    [...new Set(hosts)],
    hostsAtOnceMax,
    async (host) => [host, await ask(host)] as const,
  );
  return new Map(await asked.finally(() => finished.abort()));
}

/** Asks one other host, within the timeouts of the connection. */
export async function askHost<T>(
  { membership, peers, store }: MembersContext,
  id: string,
  remote: Question<T>["remote"],
): Promise<HostAnswer<T>> {
  const liveness = membership.liveness(id);
  if (liveness === "dead") return unknown("It is down");
  if (liveness === "left") return unknown("It has left");
  try {
    const api = membership.api(id) ?? parseEndpoint((await store.host(id).read())?.api ?? "");
    if (api === undefined) return unknown("Its agent has not published its address");
    return { value: await remote(peers.of({ id, api })) };
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return { unknown: error.problem };
  }
}

/** Whether a host's agent is too old to know the question. */
export function isOlderAgent({ code }: Problem): boolean {
  return code === "API_NOT_FOUND" || code === "API_BAD_REQUEST";
}

/** Returns the warning for a host without an answer. */
export function unknownHostWarning(
  what: string,
  host: string,
  cause: Pick<Problem, "what" | "why">,
): Problem {
  const why = cause.why ? `${cause.what}: ${cause.why}` : cause.what;
  return problem("AGENT_HOST_UNKNOWN", { severity: "warning", what, where: { host }, why });
}

function unknown(what: string): HostAnswer<never> {
  return { unknown: problem("AGENT_PEER_UNREACHABLE", { what }) };
}
