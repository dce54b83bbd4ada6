/**
 * Enrollment: a host creates a cluster (`seedCluster`) or joins one (`joinCluster`, `joinByToken`) before its agent
 * starts.
 */

import { fail, isDnsLabel, message, suggest } from "../../../../base/mod.ts";
import {
  type AgentSpec,
  type ClusterSpec,
  createCluster,
  openLocalStore,
  openStore,
  type Store,
  type StoreOptions,
} from "../../../../store/mod.ts";
import type {
  AgentOptions,
  AgentPorts,
  Embedded,
  SeedOptions,
} from "../../../runtime/context/agent_ports.ts";
import { registerBuiltIn } from "../../../services/packages/built_in.ts";

export interface Seeded {
  readonly cluster: ClusterSpec;
  readonly host: string;
}

/**
 * Creates a single-host cluster: shared storage, `agent.yaml`, and the built-in profiles and plugins in `common`.
 * Seeding again with the same name completes an interrupted seed.
 */
export async function seedCluster(
  ports: Omit<AgentPorts, "peers">,
  options: AgentOptions,
  seed: SeedOptions,
  embedded: Embedded,
): Promise<Seeded> {
  const { host, own, storeOptions } = openHostStores(ports, options);
  const agent = await own.agent.read();
  const interrupted = await openInterruptedSeed(storeOptions, agent, seed.name);
  const id = agent?.state === options.state ? agent.cluster : ports.random.bytes(16).toHex();
  // `agent.yaml` is written first, so that a retry recognizes the shared storage of an interrupted seed.
  if (agent?.cluster !== id) {
    const { address, isAddressGiven } = seed;
    const place = { address, ...(isAddressGiven && { isAddressGiven }) };
    await own.agent.write({ host, cluster: id, state: options.state, ...place });
  }
  const { name } = seed;
  const store = interrupted ?? await createCluster(storeOptions, { name, mode: options.mode, id });
  // A new cluster has no graphs to index.
  if (!interrupted) await store.references.status().write({ isComplete: true }, 0);
  await registerBuiltIn(store, embedded);
  return { cluster: await store.cluster(), host };
}

/**
 * The marker file that exists during a seed. If it exists, the host's other cluster files are leftovers of a failed
 * seed.
 */
export function seedMarkerPath({ config }: Pick<AgentOptions, "config">): string {
  return `${config}/seeding.json`;
}

/** Fails, before anything is written, if shared storage holds a cluster that this host did not start to seed. */
export async function checkSeed(
  ports: JoinPorts,
  options: AgentOptions,
  name: string,
): Promise<void> {
  const { own, storeOptions } = openHostStores(ports, options);
  await openInterruptedSeed(storeOptions, await own.agent.read(), name);
}

/** Opens the shared storage that an interrupted seed created. Returns `undefined` if there is no cluster yet. */
async function openInterruptedSeed(
  options: StoreOptions,
  agent: AgentSpec | undefined,
  wanted: string,
): Promise<Store | undefined> {
  const { files, root } = options;
  const info = await files.stat(`${root}/cluster.yaml`).catch(() => undefined);
  if (info === undefined) return undefined;
  const store = await openStore(options);
  const { id, name } = await store.cluster();
  if (agent?.state === root && agent.cluster === id && name === wanted) return store;
  fail("AGENT_ALREADY_SEEDED", {
    what: `Cannot seed cluster "${wanted}" in "${root}"`,
    why: `Cluster "${name}" is there already`,
    fix: message(
      "To add this host to it: ",
      suggest("cluster token create", "host"),
      " on one of its hosts, then here: ",
      suggest("join TOKEN"),
      ". For a new cluster name another directory: --state DIR",
    ),
  });
}

/** Derives the host id from the host name, reduced to characters that are safe in file and unit names. */
export function hostIdOf(options: Pick<AgentOptions, "hostName">): string {
  const label = options.hostName.split(".")[0].toLowerCase().replaceAll(/[^a-z0-9-]/g, "-")
    .replaceAll(/^-+|-+$/g, "").slice(0, 63);
  return isDnsLabel(label) ? label : "host";
}

export type JoinPorts = Pick<
  AgentPorts,
  "clock" | "random" | "files" | "locks" | "stateFiles" | "stateLocks"
>;

/** Opens the host's local store, and returns the options for opening shared storage. */
export function openHostStores(ports: JoinPorts, options: AgentOptions) {
  const { clock, random, files, locks, stateFiles, stateLocks } = ports;
  const { boot, config: configDirectory, own: directory, state: root } = options;
  const host = hostIdOf(options);
  const writer = { host, boot };
  const own = openLocalStore({ clock, random, files, locks, configDirectory, directory, writer });
  const storeOptions = { clock, random, files: stateFiles, locks: stateLocks, root, writer };
  return { host, own, storeOptions };
}
