import {
  fail,
  formatDurationMs,
  message,
  nfsSetupLines,
  type ProblemCode,
  ProblemError,
  shellQuote,
  suggest,
} from "../../../../base/mod.ts";
import {
  type AgentSpec,
  type ClusterSpec,
  type DuplicateMarkerSpec,
  openStore,
  type Store,
  type StoreOptions,
} from "../../../../store/mod.ts";
import type { AgentOptions, AgentPorts } from "../../../runtime/context/agent_ports.ts";
import { forgetClusterCommand } from "../../../runtime/context/forget.ts";
import { duplicateProblem, readDuplicateMarker } from "../identity/quarantine.ts";
import { checkMachine, checkMode, heartbeatChanges } from "./host_identity.ts";
import { type JoinPorts, openHostStores, type Seeded, seedMarkerPath } from "./seed.ts";

export interface JoinOptions {
  readonly address: string;
  /** The user chose the address with `--address`. */
  readonly isAddressGiven?: boolean;
  /** The expected cluster id, if known. Shared storage must belong to this cluster. */
  readonly cluster?: string;
  /** The address of an existing host, shown in the NFS setup instructions. */
  readonly peer?: string;
  /** Reports progress before a slow step. */
  readonly report?: (message: string) => void;
}

interface JoinCheck extends Seeded {
  /** An interrupted seed has left files on this host. */
  readonly isHalfSeeded: boolean;
  /** The configuration of a host that has joined before. */
  readonly member?: AgentSpec;
  /** Set if this machine is a copy of another host, and joins as a new host. */
  readonly copyOf?: DuplicateMarkerSpec;
  readonly store: Store;
  readonly commit: () => Promise<void>;
}

/** The heartbeat of a live host changes within this time: two intervals plus one write. */
const heartbeatTimeoutMs = 5_000;

/**
 * Joins the cluster whose shared storage is mounted here, by writing `agent.yaml`. Does not handle certificates or
 * keys. Idempotent, and changes nothing on failure.
 */
export async function joinCluster(
  ports: JoinPorts,
  options: AgentOptions,
  join: JoinOptions,
): Promise<Seeded> {
  const { commit, cluster, host } = await checkJoin(ports, options, join);
  await commit();
  return { cluster, host };
}

/** Checks that this host may join. The returned `commit` removes leftovers of a failed seed and writes `agent.yaml`. */
export async function checkJoin(
  ports: JoinPorts,
  options: AgentOptions,
  join: JoinOptions,
): Promise<JoinCheck> {
  const { files } = ports;
  const { host, own, storeOptions } = openHostStores(ports, options);
  const markerPath = seedMarkerPath(options);
  const isHalfSeeded = await files.stat(markerPath) !== undefined;
  const copyOf = await readDuplicateMarker(own);
  if (copyOf?.host === host) throw new ProblemError(duplicateProblem(options, copyOf));
  const before = isHalfSeeded || copyOf ? undefined : await own.agent.read();
  if (before !== undefined) await checkMachine(files, options, before);
  const { store, cluster } = await openJoined(
    storeOptions,
    { client: join.address, server: join.peer ?? "THAT_HOST", mode: options.mode },
  );
  if (join.cluster !== undefined && cluster.id !== join.cluster) {
    refuseWrongCluster(options, cluster, join.cluster);
  }
  checkMode(cluster, options);
  if (before !== undefined && before.cluster !== cluster.id) refuseSecondCluster(options, cluster);
  if (before === undefined) {
    await checkUser(ports, options, cluster);
    await checkName(ports, store, host, cluster, join.report);
  }
  const { state } = options;
  const { address, isAddressGiven } = join;
  const place = { address, ...(isAddressGiven && { isAddressGiven }) };
  const commit = async () => {
    if (isHalfSeeded) {
      await own.agent.remove();
      await files.remove(markerPath);
    }
    // The claim of an earlier membership would make the disk look like an outdated copy.
    if (before === undefined) await own.machine.remove();
    await own.agent.write({ host, cluster: cluster.id, state, ...place });
  };
  return { cluster, host, isHalfSeeded, member: before, copyOf, store, commit };
}

/** Opens the cluster's shared storage. If it is missing, the error explains how to mount it. */
async function openJoined(
  options: StoreOptions,
  hosts: Omit<Parameters<typeof nfsSetupLines>[0], "path">,
): Promise<{ readonly store: Store; readonly cluster: ClusterSpec }> {
  try {
    const store = await openStore(options);
    return { store, cluster: await store.cluster() };
  } catch (error) {
    const { problem } = error instanceof ProblemError ? error : {};
    const why = problem && missingStateReasons[problem.code];
    if (!why) throw error;
    const { root } = options;
    throw new ProblemError({
      ...problem,
      what: `Cannot join: the state of the cluster is not in "${root}" on this host`,
      why,
      fix:
        "Mount the same file system here as on the hosts of the cluster. To see which, run on one of them: " +
        `findmnt --target ${
          shellQuote(root)
        }. If it is mounted at another path here, add: --state DIR\n` +
        [
          "If the state is on the disk of one host, share it by NFS:",
          ...nfsSetupLines({ ...hosts, path: root }),
        ].join("\n"),
    });
  }
}

/** The reasons why a directory holds no cluster state. */
const missingStateReasons: Partial<Record<ProblemCode, string>> = {
  STATE_MISSING: "There is no such directory",
  STATE_EMPTY: "The directory is empty",
  STATE_NOT_A_CLUSTER: "The directory contains something else",
};

function refuseWrongCluster(
  { hostName, state }: AgentOptions,
  { name, id }: ClusterSpec,
  wanted: string,
): never {
  fail("STATE_OTHER_CLUSTER", {
    what: `Cannot join: the state in "${state}" belongs to cluster "${name}"`,
    where: { host: hostName, subject: state },
    why: `Its id is ${id}; the requested cluster is ${wanted}`,
    fix:
      "Mount that cluster's state there (--state names the directory), or use a token of this one",
  });
}

function refuseSecondCluster(options: AgentOptions, cluster: ClusterSpec): never {
  fail("AGENT_ALREADY_JOINED", {
    what: `Cannot join cluster "${cluster.name}"`,
    where: { host: options.hostName },
    why: `"${options.config}/agent.yaml" says that this host belongs to another cluster`,
    fix: message(
      "Leave that cluster first: ",
      suggest("leave"),
      ". If that cluster no longer exists, and the agent cannot start: ",
      forgetClusterCommand(options),
    ),
  });
}

/** Checks that this host writes as the same user as the other hosts, which must be able to replace its files. */
async function checkUser(
  { stateFiles, random }: Pick<AgentPorts, "stateFiles" | "random">,
  { state, hostName }: AgentOptions,
  cluster: ClusterSpec,
): Promise<void> {
  const path = `${state}/.join.${random.bytes(6).toHex()}.tmp`;
  await stateFiles.writeNew(path, "");
  const ours = await stateFiles.stat(path);
  const theirs = await stateFiles.stat(`${state}/cluster.yaml`);
  await stateFiles.remove(path);
  if (ours === undefined || theirs === undefined || ours.uid === theirs.uid) return;
  fail("AGENT_OTHER_USER", {
    what: `Cannot join cluster "${cluster.name}"`,
    where: { host: hostName, subject: state },
    why:
      `Files that this host writes there belong to user ${ours.uid}, the cluster's files to user ${theirs.uid}`,
    fix:
      "Run the agent as the same user id on every host, and export the share to all hosts with the same options",
  });
}

/** Rejects a host name that a live agent already uses. */
async function checkName(
  { clock }: Pick<AgentPorts, "clock">,
  store: Store,
  host: string,
  cluster: ClusterSpec,
  report: JoinOptions["report"],
): Promise<void> {
  const known = await store.host(host).read();
  if (known === undefined) return;
  report?.(
    `check that no other host called "${host}" is alive (${formatDurationMs(heartbeatTimeoutMs)})`,
  );
  if (await heartbeatChanges(store, clock, host, heartbeatTimeoutMs)) {
    fail("AGENT_NAME_ALIVE", {
      what: `Cannot join cluster "${cluster.name}" as host "${host}"`,
      where: { host },
      why: `A host of that name is alive at ${known.address}: its heartbeat has changed within ${
        formatDurationMs(heartbeatTimeoutMs)
      }`,
      fix: "Give this host another name: hostnamectl hostname NAME",
    });
  }
}
