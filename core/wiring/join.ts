import { resolve } from "node:path";
import { checkShare, joinByToken, missingDataWarnings } from "../agent/mod.ts";
import type { CliEnvironment, JoinOptions } from "../cli/mod.ts";
import { lineLogger } from "../platform/mod.ts";
import { defaultAddress, openHostPlatform } from "../platform/host/mod.ts";
import { parseToken } from "../trust/mod.ts";
import { agentOptions } from "./agent_options.ts";
import { defaultMode, resolvePaths, resolveRoot } from "./paths.ts";
import { joinClient } from "./tls.ts";

/** Joins this host to the cluster that issued the token, without starting the agent. */
export async function join(
  { token, mayBeMember, ...given }: JoinOptions,
  onProgress: (doing: string) => void,
): ReturnType<CliEnvironment["join"]> {
  const mode = given.mode ?? defaultMode();
  const paths = resolvePaths(given.root, mode);
  const logger = lineLogger({ form: "text" });
  const world = await openHostPlatform({ mode, runtime: paths.runtime, logger });
  try {
    const options = agentOptions(world, mode, paths, resolveRoot(given.root) !== undefined);
    const state = resolve(given.state ?? parseToken(token, Date.now()).state);
    await checkShare(
      world.ports,
      { state, uid: Deno.uid()! },
      (line) => onProgress(`warning: ${line}`),
    );
    const address = given.address ?? await defaultAddress(world.ports.files);
    const isAddressGiven = given.address !== undefined;
    const joined = await joinByToken(
      world.ports,
      { ...options, state },
      { token, address, isAddressGiven, mayBeMember, report: onProgress },
      joinClient,
    );
    const warnings = await missingDataWarnings(world.ports, { ...options, state });
    return { host: joined.host, cluster: joined.cluster.name, by: joined.by, warnings };
  } finally {
    await world.close();
  }
}
