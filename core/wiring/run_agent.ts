import {
  type Agent,
  builtInDigest,
  createAgent,
  type CreateSocketServer,
  type HostTrust,
  isDuplicateHost,
  openTrust,
  toscaLanguage,
} from "../agent/mod.ts";
import { ApiServer, callerOnHost, MeshApp, type ReadPage } from "../api/server/mod.ts";
import type { SeedOptions } from "../cli/mod.ts";
import { readDashboardFile, readEmbedded } from "../platform/embedded/mod.ts";
import { InstanceSockets, serveOnSocket, upgradeToWebSocket } from "../platform/http/mod.ts";
import { attachToPort, lineLogger } from "../platform/mod.ts";
import { upgradeTlsRequest } from "../platform/tls/mod.ts";
import { type HostPlatform, openHostPlatform } from "../platform/host/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import { agentOptions } from "./agent_options.ts";
import { checkWithoutAddress, serveQuarantine } from "./quarantined_agent.ts";
import { lockIfMember, seedIfNew, trustOwner } from "./seed.ts";
import { defaultMode, resolvePaths, resolveRoot } from "./paths.ts";
import { serveTlsApi, tlsPeers } from "./tls.ts";
import { version } from "./version.ts";

/**
 * Runs the agent until SIGTERM or SIGINT, first creating a cluster if the host has none. Services keep running
 * afterwards.
 *
 * @param source The folder of `main.ts`.
 */
export async function runAgent(source: URL, asked: SeedOptions): Promise<number> {
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => stop.abort());
  }
  const mode = asked.mode ?? defaultMode();
  const paths = resolvePaths(asked.root, mode);
  const logger = lineLogger({ form: Deno.env.has("JOURNAL_STREAM") ? "journal" : "text" });
  const embedded = await readEmbedded(source);
  const world = await openHostPlatform({ mode, runtime: paths.runtime, logger });
  const baseOptions = agentOptions(world, mode, paths, resolveRoot(asked.root) !== undefined);
  let mustRestart: boolean;
  try {
    const lock = await lockIfMember(world, baseOptions); // the kernel releases the lock if start-up fails
    const options = await seedIfNew(asked, world, baseOptions, embedded, {
      signal: stop.signal,
      onWait: (options) => checkWithoutAddress(world, options),
    });
    const owner = await trustOwner(world, options);
    const trust = await openTrust(world.ports, owner);
    const ports = { ...world.ports, peers: tlsPeers(trust, owner.cluster) };
    const builtIn = { digest: builtInDigest(embedded), read: () => readEmbedded(source) };
    const sockets = new InstanceSockets();
    const fullOptions = { ...options, trust, builtIn, doors: meshSockets(sockets) };
    const agent = await createAgent(ports, fullOptions, toscaLanguage(), lock);
    try {
      if (agent.state !== options.state) {
        await (await import("./moved_state.ts")).updateUnit(mode, options.state, agent.state);
      }
      const readPage = (name: string) => readDashboardFile(source, name);
      const { socket } = paths;
      const { hostName, listen: { api: at } } = options;
      await serve(agent, { world, trust, socket, at, hostName, readPage }, stop);
    } finally {
      await sockets.closeAll();
      await agent.close();
    }
    mustRestart = agent.mustRestart();
  } catch (error) {
    if (!isDuplicateHost(error)) throw error;
    await serveQuarantine(
      world,
      baseOptions,
      { problem: error.problem, socket: paths.socket },
      stop.signal,
    );
    mustRestart = true;
  } finally {
    await world.close();
  }
  if (mustRestart && !stop.signal.aborted) {
    await (await import("./moved_state.ts")).restartProcess();
  }
  return 0;
}

/** Serves the mesh API to this host's instances, with one Unix socket per instance. */
function meshSockets(sockets: InstanceSockets): CreateSocketServer {
  return (mesh) => {
    const app = new MeshApp(mesh);
    return {
      open(path, who, owner) {
        const key = [who.namespace, who.service, who.instance].join("/");
        return sockets.open(path, key, (request) => app.fetch(request, who), owner);
      },
      close: (path) => sockets.close(path),
    };
  };
}

/** Runs the agent, and serves its API on the Unix socket and over TLS. */
async function serve(
  agent: Agent,
  { world, trust, socket, at, hostName, readPage }: {
    readonly world: HostPlatform;
    readonly trust: HostTrust;
    readonly socket: string;
    readonly at: Endpoint;
    readonly hostName: string;
    readonly readPage: ReadPage;
  },
  { signal }: AbortController,
): Promise<void> {
  const { logger, locks, clock } = world.ports;
  const api = new ApiServer({
    agent: agent.handlers,
    peer: agent.peer,
    attach: (command, terminal) =>
      command.endpoints
        ? attachToPort(command.instance, command.endpoints)
        : agent.attach(command, terminal),
    upgrade: (request) => upgradeTlsRequest(request) ?? upgradeToWebSocket(request),
    readPage,
    version,
    logger,
  });
  const server = await serveOnSocket(
    socket,
    (request) => api.fetch(request, callerOnHost(request, hostName)),
    locks,
  );
  logger.log("info", "The agent answers", { socket });
  for (const { what, why, fix } of world.problems) {
    logger.log("warning", why === undefined ? what : `${what}: ${why}`, { ...(fix && { fix }) });
  }
  try {
    const tls = await serveTlsApi({ agent, api, trust, at, clock, logger });
    try {
      await agent.run(signal);
    } finally {
      api.close();
      await tls.close();
    }
  } finally {
    api.close();
    await server.close();
    logger.log("info", "The agent stops; services keep running");
  }
}
