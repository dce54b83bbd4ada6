/** Before a restore replaces the cluster's state, asks the hosts whether any of them still uses a copy. */
import {
  fail,
  listOf,
  mapConcurrently,
  message,
  parseEndpoint,
  ProblemError,
  suggest,
  waitAtMost,
} from "../../../base/mod.ts";
import { skipDamaged, type Store } from "../../../store/mod.ts";
import type { AgentPorts } from "../../runtime/context/agent_ports.ts";
import { isOlderAgent } from "../../runtime/members/ask_hosts.ts";

const timeoutMs = 10_000;
const hostsAtOnceMax = 64;

export interface OtherHosts {
  /** The hosts whose agents run without a usable state. */
  readonly waiting: readonly string[];
  readonly silent: readonly string[];
}

/** Asks the hosts of the unpacked `backup`. Fails if one of them uses a copy of the state. */
export async function requireStateUnused(
  { clock, peers }: Pick<AgentPorts, "clock" | "peers">,
  backup: Store,
  self: string,
): Promise<OtherHosts> {
  const isUsedBy = async (id: string): Promise<boolean | undefined> => {
    const api = parseEndpoint((await backup.host(id).read().catch(skipDamaged))?.api ?? "");
    const peer = api && peers.of({ id, api });
    return await peer?.upkeep({ ask: "state-copy" }).then(
      ({ stateCopy }) => stateCopy?.isInUse,
      async (error) => {
        if (!(error instanceof ProblemError && isOlderAgent(error.problem))) throw error;
        return !(await peer.upkeep({ ask: "state" })).hasLostState;
      },
    );
  };
  const hosts = await backup.hosts();
  const answers = await mapConcurrently(hosts, hostsAtOnceMax, async (id) => {
    const answer = isUsedBy(id).catch((error) => {
      if (!(error instanceof ProblemError)) throw error;
      return undefined;
    });
    return await waitAtMost(clock, timeoutMs, answer) ? await answer : undefined;
  });
  const users = hosts.filter((_, at) => answers[at]);
  if (users.length > 0) {
    fail("STATE_EXISTS", {
      what: "Cannot restore the state: it is not lost",
      why: `It is in use on ${listOf(users)}`,
      fix: message(
        "If this host cannot reach it, mount it here, then run: ",
        suggest("seed --install --state DIR"),
      ),
    });
  }
  const others = (answer: false | undefined): string[] =>
    hosts.filter((id, at) => id !== self && answers[at] === answer);
  return { waiting: others(false), silent: others(undefined) };
}
