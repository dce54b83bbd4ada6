import { resolve } from "node:path";
import {
  type AgentOptions,
  checkMachine,
  checkSeed,
  checkShare,
  type Embedded,
  findCurrentAddress,
  HostTrust,
  lockHost,
  rejoinWithKeys,
  seedCluster,
  seedMarkerPath,
  type SeedOptions,
  type TrustOwner,
} from "../agent/mod.ts";
import { nfsSetupLines, ProblemError } from "../base/mod.ts";
import type { SeedOptions as Asked } from "../cli/mod.ts";
import type { HeldLock } from "../ports/mod.ts";
import { defaultAddress, type HostPlatform } from "../platform/host/mod.ts";
import { type LocalStore, openLocalStore } from "../store/mod.ts";
import { resolveRoot } from "./paths.ts";

/** Controls the wait for a host's IP address. `onWait` runs periodically, and may end the wait by throwing. */
interface AddressWait {
  readonly signal: AbortSignal;
  onWait(options: AgentOptions): Promise<void>;
}

/**
 * Creates a single-host cluster if the host belongs to none, and returns the options with the host's state directory
 * and address.
 *
 * A marker file identifies an interrupted seed, which is then completed. Without the marker, an empty state directory
 * on a known host means a missing mount.
 */
export async function seedIfNew(
  asked: Asked,
  { ports }: HostPlatform,
  options: AgentOptions,
  embedded: Embedded,
  wait: AddressWait,
): Promise<AgentOptions> {
  const { files, logger } = ports;
  const marker = seedMarkerPath(options);
  const known = await localStore(ports, options).agent.read();
  const state = resolve(asked.state ?? known?.state ?? options.state);
  const wasInterrupted = await files.stat(marker);
  if (known && !wasInterrupted) {
    return await withCurrentAddress(ports, { ...options, state }, wait);
  }
  if (!wasInterrupted && await rejoinIfKeysExist(asked, ports, { ...options, state })) {
    return await withCurrentAddress(ports, { ...options, state }, wait);
  }
  const seed: SeedOptions = wasInterrupted ? JSON.parse(await files.readText(marker)) : {
    name: asked.name ?? options.hostName,
    address: asked.address ?? await defaultAddress(files),
    isAddressGiven: asked.address !== undefined,
  };
  const isShared = await checkShare(
    ports,
    { state, uid: Deno.uid()! },
    (line) => logger.log("warning", line),
  );
  await checkSeed(ports, { ...options, state }, seed.name);
  await files.makeDirectory(options.config, { parents: true });
  if (!wasInterrupted) await files.writeNew(marker, JSON.stringify(seed));
  const { cluster, host } = await seedCluster(ports, { ...options, state }, seed, embedded);
  await HostTrust.seed(ports, {
    own: options.own,
    cluster: cluster.id,
    host,
    address: seed.address,
  });
  await files.remove(marker);
  logger.log("info", `Created cluster "${cluster.name}"`, { host, mode: options.mode, state });
  if (!isShared && resolveRoot(asked.root) === undefined) {
    const hosts = { server: seed.address, client: "NEW_HOST", mode: options.mode };
    logger.log("info", "The state is on this host's disk. Share it before you add a host");
    for (const line of nfsSetupLines({ ...hosts, path: state })) logger.log("info", line);
  }
  return listeningAt(seed.address, { ...options, state });
}

/**
 * Locks a host that already belongs to a cluster before anything is changed, because its agent may be running, even on
 * another machine that shares the files. Returns `undefined` for a new host.
 */
export async function lockIfMember(
  { ports }: HostPlatform,
  options: AgentOptions,
): Promise<HeldLock | undefined> {
  const known = await localStore(ports, options).agent.read();
  if (known === undefined) return undefined;
  await checkMachine(ports.files, options, known);
  return await lockHost(ports, options);
}

/** If the host still has its keys, rejoins the cluster under their identity. Returns whether the host rejoined. */
async function rejoinIfKeysExist(
  { address }: Asked,
  ports: HostPlatform["ports"],
  options: AgentOptions,
): Promise<boolean> {
  const taken = await rejoinWithKeys(ports, options, {
    address: address ?? await defaultAddress(ports.files),
    isAddressGiven: address !== undefined,
  });
  if (!taken) return false;
  const { host, cluster } = taken;
  ports.logger.log(
    "warning",
    `This host has the keys of host "${host}" in cluster "${cluster.name}", and continues as that host`,
    {
      wrote: `${options.config}/agent.yaml`,
    },
  );
  return true;
}

/**
 * The poll interval while waiting for the host's IP address to appear, and the number of polls between log messages.
 */
const addressPollMs = 2_000;
const pollsPerLogMessage = 15;

/** Returns the options with the host's current IP address, and persists the address if it has changed. */
async function withCurrentAddress(
  ports: HostPlatform["ports"],
  options: AgentOptions,
  { signal, onWait }: AddressWait,
): Promise<AgentOptions> {
  const { agent } = localStore(ports, options);
  for (let polls = 0;; polls++) {
    const known = (await agent.read())!;
    const choice = await findCurrentAddress(ports, options, known);
    if ("waits" in choice) {
      const { what, why, fix } = choice.waits;
      if (polls % pollsPerLogMessage === 0) {
        ports.logger.log("error", what, { why, fix });
        await onWait(options);
      }
      await ports.clock.sleep(addressPollMs, signal).catch(() => {});
      if (signal.aborted) throw new ProblemError(choice.waits);
      continue;
    }
    if (choice.moved === undefined) return listeningAt(choice.address, options);
    await agent.write({ ...known, address: choice.address });
    ports.logger.log("warning", choice.moved.what, { why: choice.moved.why });
    const machineProblems = [...options.machineProblems ?? [], choice.moved];
    return listeningAt(choice.address, { ...options, machineProblems });
  }
}

export function localStore(ports: HostPlatform["ports"], options: AgentOptions): LocalStore {
  return openLocalStore({
    ...ports,
    configDirectory: options.config,
    directory: options.own,
    writer: { host: options.hostName, boot: options.boot },
  });
}

/** Returns the cluster and host identity that the host's local keys belong to. */
export async function trustOwner(
  { ports }: HostPlatform,
  options: AgentOptions,
): Promise<TrustOwner> {
  const known = await localStore(ports, options).agent.read();
  const { cluster = "", host = options.hostName, address = "" } = known ?? {};
  return { own: options.own, cluster, host, address };
}

export function listeningAt(host: string, options: AgentOptions): AgentOptions {
  const { gossip, api } = options.listen;
  const listen = { ...options.listen, gossip: { ...gossip, host }, api: { ...api, host } };
  return { ...options, listen };
}
