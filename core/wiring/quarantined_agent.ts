/** The agent of a machine that is a copy of another host. */
import {
  type AgentOptions,
  type AgentPorts,
  openIdentity,
  openTrust,
  refuseDuplicate,
  waitInQuarantine,
} from "../agent/mod.ts";
import { refuseRequests } from "../api/server/mod.ts";
import type { Problem } from "../base/mod.ts";
import { defaultAddress, type HostPlatform } from "../platform/host/mod.ts";
import { serveOnSocket } from "../platform/http/mod.ts";
import { listeningAt, localStore, trustOwner } from "./seed.ts";
import { tlsPeers } from "./tls.ts";

/** Runs the identity check while the agent waits for its configured address, which a copy may never get. */
export async function checkWithoutAddress(
  world: HostPlatform,
  options: AgentOptions,
): Promise<void> {
  const identity = await identityOf(world, options);
  if (identity) await refuseDuplicate(identity);
}

/** Answers every request on the socket with the problem, until the quarantine ends or the signal is aborted. */
export async function serveQuarantine(
  world: HostPlatform,
  options: AgentOptions,
  { problem, socket }: { readonly problem: Problem; readonly socket: string },
  signal: AbortSignal,
): Promise<void> {
  const { locks, logger } = world.ports;
  logger.log("error", problem.what, { why: problem.why, fix: problem.fix });
  const { state = options.state } = await localStore(world.ports, options).agent.read() ?? {};
  const identity = await identityOf(world, { ...options, state });
  if (identity === undefined) return;
  const server = await serveOnSocket(socket, refuseRequests("identity", problem), locks);
  try {
    await waitInQuarantine(identity, signal);
  } finally {
    await server.close();
  }
}

async function identityOf(
  world: HostPlatform,
  options: AgentOptions,
): ReturnType<typeof openIdentity> {
  const owner = await trustOwner(world, options);
  const peers = tlsPeers(await openTrust(world.ports, owner), owner.cluster);
  const ports: AgentPorts = { ...world.ports, peers };
  return await openIdentity(ports, listeningAt(await defaultAddress(ports.files), options));
}
