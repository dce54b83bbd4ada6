import { resolve } from "node:path";
import { checkShare, joinByToken } from "../agent/mod.ts";
import type { JoinOptions } from "../cli/mod.ts";
import { lineLogger } from "../platform/mod.ts";
import { defaultAddress, openWorld } from "../platform/world/mod.ts";
import { parseToken } from "../trust/mod.ts";
import { agentOptions } from "./agent_options.ts";
import { pathsOf, rootOf, usualMode } from "./places.ts";
import { joinDoor } from "./tls.ts";

/** Joins this host to the cluster that issued the token, without starting the agent. */
export async function join(
  { token, mayBeMember, ...asked }: JoinOptions,
  say: (doing: string) => void,
): Promise<{ readonly host: string; readonly cluster: string; readonly by?: string }> {
  const mode = asked.mode ?? usualMode();
  const paths = pathsOf(asked.root, mode);
  const logger = lineLogger({ form: "text" });
  const world = await openWorld({ mode, runtime: paths.runtime, logger });
  try {
    const options = agentOptions(world, mode, paths, rootOf(asked.root) !== undefined);
    const state = resolve(asked.state ?? parseToken(token, Date.now()).state);
    await checkShare(world.ports, { state, uid: Deno.uid()! }, (line) => say(`warning: ${line}`));
    const address = asked.address ?? await defaultAddress(world.ports.files);
    const isAddressGiven = asked.address !== undefined;
    const joined = await joinByToken(
      world.ports,
      { ...options, state },
      { token, address, isAddressGiven, mayBeMember, say },
      joinDoor,
    );
    return { host: joined.host, cluster: joined.cluster.name, by: joined.by };
  } finally {
    await world.close();
  }
}
