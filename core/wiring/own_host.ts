import { resolve } from "node:path";
import {
  type AgentOptions,
  checkMachine,
  checkSeed,
  checkShare,
  chooseOwnAddress,
  type Embedded,
  HostTrust,
  lockHost,
  rejoinWithKeys,
  seedCluster,
  seedingNote,
  type SeedOptions,
  type TrustOwner,
} from "../agent/mod.ts";
import { ProblemError, shareLines } from "../base/mod.ts";
import type { SeedOptions as Asked } from "../cli/mod.ts";
import type { HeldLock } from "../ports/mod.ts";
import { defaultAddress, type HostWorld, localAddresses } from "../platform/world/mod.ts";
import { openOwnStore, type OwnStore } from "../store/mod.ts";
import { rootOf } from "./places.ts";

/**
 * Creates a single-host cluster if the host belongs to none, and returns the options with the host's state directory
 * and address.
 *
 * A marker file identifies an interrupted seed, which is then completed. Without the marker, an empty state directory
 * on a known host means a missing mount.
 */
export async function seedWhereNew(
  asked: Asked,
  { ports }: HostWorld,
  options: AgentOptions,
  embedded: Embedded,
  signal: AbortSignal,
): Promise<AgentOptions> {
  const { files, logger } = ports;
  const note = seedingNote(options);
  const known = await ownStoreOf(ports, options).agent.read();
  const state = resolve(asked.state ?? known?.state ?? options.state);
  const cutShort = await files.stat(note);
  if (known && !cutShort) return await atOwnAddress(ports, { ...options, state }, signal);
  if (!cutShort && await takeUpWhereKnown(asked, ports, { ...options, state })) {
    return await atOwnAddress(ports, { ...options, state }, signal);
  }
  const seed: SeedOptions = cutShort ? JSON.parse(await files.readText(note)) : {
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
  if (!cutShort) await files.writeNew(note, JSON.stringify(seed));
  const { cluster, host } = await seedCluster(ports, { ...options, state }, seed, embedded);
  await HostTrust.seed(ports, {
    own: options.own,
    cluster: cluster.id,
    host,
    address: seed.address,
  });
  await files.remove(note);
  logger.log("info", `Created cluster "${cluster.name}"`, { host, mode: options.mode, state });
  if (!isShared && rootOf(asked.root) === undefined) {
    const hosts = { server: seed.address, client: "NEW_HOST", mode: options.mode };
    logger.log("info", "The state is on this host's disk. Share it before you add a host");
    for (const line of shareLines({ ...hosts, path: state })) logger.log("info", line);
  }
  return listeningAt(seed.address, { ...options, state });
}

/**
 * Locks a host that already belongs to a cluster before anything is changed, because its agent may be running, even on
 * another machine that shares the files. Returns `undefined` for a new host.
 */
export async function lockWhereKnown(
  { ports }: HostWorld,
  options: AgentOptions,
): Promise<HeldLock | undefined> {
  const known = await ownStoreOf(ports, options).agent.read();
  if (known === undefined) return undefined;
  await checkMachine(ports.files, options, known);
  return await lockHost(ports, options);
}

/** If the host still has its keys, rejoins the cluster under their identity. Returns whether the host rejoined. */
async function takeUpWhereKnown(
  { address }: Asked,
  ports: HostWorld["ports"],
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
const addressEveryMs = 2_000;
const looksPerWord = 15;

/** Returns the options with the host's current IP address, and persists the address if it has changed. */
async function atOwnAddress(
  ports: HostWorld["ports"],
  options: AgentOptions,
  signal: AbortSignal,
): Promise<AgentOptions> {
  const { agent } = ownStoreOf(ports, options);
  for (let looks = 0;; looks++) {
    const known = (await agent.read())!;
    const choice = chooseOwnAddress({
      known: known.address,
      isGiven: known.isAddressGiven ?? false,
      local: localAddresses(),
      usual: await defaultAddress(ports.files),
    });
    if ("waits" in choice) {
      const { what, why, fix } = choice.waits;
      if (looks % looksPerWord === 0) ports.logger.log("error", what, { why, fix });
      await ports.clock.sleep(addressEveryMs, signal).catch(() => {});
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

export function ownStoreOf(ports: HostWorld["ports"], options: AgentOptions): OwnStore {
  return openOwnStore({
    ...ports,
    configDirectory: options.config,
    directory: options.own,
    writer: { host: options.hostName, boot: options.boot },
  });
}

/** Returns the cluster and host identity that the host's local keys belong to. */
export async function ownerOf({ ports }: HostWorld, options: AgentOptions): Promise<TrustOwner> {
  const known = await ownStoreOf(ports, options).agent.read();
  const { cluster = "", host = options.hostName, address = "" } = known ?? {};
  return { own: options.own, cluster, host, address };
}

function listeningAt(host: string, options: AgentOptions): AgentOptions {
  const { gossip, api } = options.listen;
  const listen = { ...options.listen, gossip: { ...gossip, host }, api: { ...api, host } };
  return { ...options, listen };
}
