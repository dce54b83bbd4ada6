/** Copies the changes that are newer than the backup from this host's mirror into a restored state. */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import {
  type GraphOutline,
  type GraphSpec,
  isDamaged,
  type MirrorEntry,
  type MirrorIndex,
  type RestoreSpec,
  shortDigest,
  skipDamaged,
  type StateDocument,
} from "../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { keysOf } from "../../services/references/index_graph.ts";
import { instancesOf } from "../../services/state/service_state.ts";
import { lacksFolders, missingFoldersFix } from "./missing_folders.ts";

/**
 * Returns the names of the services that this host has brought up to date. Repeating the call is harmless.
 *
 * @param backupSequence The mirror's sequence number in the restored state.
 */
export async function replayMirror(
  context: AgentContext,
  { deleted }: MirrorIndex,
  restore: RestoreSpec,
  backupSequence: number,
): Promise<string[]> {
  const updated = new Set<string>();
  const replay = async (ref: ServiceRef, work: () => Promise<boolean>): Promise<void> => {
    try {
      if (await work()) updated.add(formatServiceRef(ref));
    } catch (error) {
      // One damaged service must not keep the cluster paused.
      if (!isDamaged(error)) throw error;
      context.logger.log("warning", error.problem.what, { ...ref, why: error.problem.why });
    }
  };
  for (const { ref, sequence, lineage } of deleted) {
    if (sequence > backupSequence) await replay(ref, () => replayDeletion(context, ref, lineage));
  }
  for (const ref of await context.own.mirror.services()) {
    const entry = await context.own.mirror.entry(ref).read();
    if (entry === undefined || entry.sequence <= backupSequence) continue;
    await replay(ref, () => replayEntry(context, ref, entry, restore));
  }
  return [...updated];
}

async function replayDeletion(
  { store }: AgentContext,
  ref: ServiceRef,
  lineage: readonly string[],
): Promise<boolean> {
  const graph = await store.graph(ref).newest();
  const digest = graph && await store.mirror.graphDigest(ref, graph.generation);
  // Any other graph may belong to a later service with the same name.
  if (digest === undefined || !lineage.includes(digest)) return false;
  await store.removeService(ref, graph);
  return true;
}

async function replayEntry(
  context: AgentContext,
  ref: ServiceRef,
  entry: MirrorEntry,
  { graphs, id }: RestoreSpec,
): Promise<boolean> {
  const { host, own, store } = context;
  const current = await store.graph(ref).newest();
  const comparison = await store.mirror.compare(entry.graph);
  const isLate = graphs !== undefined;
  const completed = graphs?.[formatServiceRef(ref)];
  const wasChanged = isLate && (current && outlineOf(current).placement) !== completed?.placement;
  // Another host of the service has added every change from before the loss, so a further change was made in the outdated copy.
  const others = isLate
    ? (await store.mirror.acknowledged(id)).filter((each) => each !== host)
    : [];
  const isComplete = comparison !== "ahead" &&
    instancesOf(current).some((each) => others.includes(each.host));
  if ((wasChanged || isComplete) && comparison !== "same") {
    // The cluster's change wins. Its generation may be lower than the last one applied here, which would look like a stale read.
    const applied = await own.placements(ref).read();
    if (applied) await own.placements(ref).write({ ...applied, generation: 0 });
    return false;
  }
  // Since the restore, a failover may have used the entry's number just to mark this host's instances as stranded.
  const isNumberTaken = comparison === "unrelated" && completed !== undefined &&
    entry.graph.generation > completed.generation;
  const isNewer = comparison === "behind" || comparison === "unrelated";
  if (isNewer) {
    const isRecreated = comparison === "unrelated" && !isNumberTaken ||
      await store.mirror.compare(entry.request) === "unrelated";
    if (isRecreated) await store.removeService(ref, current);
    await replayTemplate(context, ref);
    await store.mirror.copyIn(entry.request);
  }
  for (const copy of entry.sealed) await store.mirror.copyInSealed(copy, isLate);
  await store.mirror.copyInStatus(entry.status);
  // The graph comes last, as in a deploy.
  if (isNewer) {
    const generation = isNumberTaken ? current!.generation + 1 : entry.graph.generation;
    const { clout } = store.mirror.parseGraph(entry.graph);
    await store.references.add(ref, keysOf(ref, clout), generation);
    await store.mirror.copyIn(entry.graph, generation);
  }
  return isNewer;
}

export function outlineOf(graph: StateDocument<GraphSpec>): GraphOutline {
  const places = instancesOf(graph).filter(({ want }) => want !== "absent")
    .map(({ id, host, epoch }) => `${id} ${host} ${epoch}`);
  const placement = shortDigest(JSON.stringify([graph.spec.serviceGeneration, places]));
  return { generation: graph.generation, placement };
}

async function replayTemplate(
  { logger, own, store }: AgentContext,
  ref: ServiceRef,
): Promise<void> {
  const template = await own.mirror.template(ref).read();
  if (template?.files === undefined) return;
  const { namespace, kind, name, entry, digest } = template.ref;
  const known = await store.packages.list(namespace, kind);
  if (known.some((each) => each.name === name && each.digest === digest)) return;
  const files = Object.entries(template.files).map(([path, { base64, executable }]) =>
    [path, { bytes: Uint8Array.fromBase64(base64), executable }] as const
  );
  const stored = await store.packages.put({ namespace, kind, name }, new Map(files), { entry });
  if (await lacksFolders(store, stored)) {
    const message = "The backup lacks files of the service's folders or images";
    logger.log("warning", message, { ...ref, fix: missingFoldersFix });
  }
}

/**
 * Retakes the port and path claims of this host's instances, because the backup's claims may be missing or outdated.
 */
export async function retakeClaims({ clock, host, store }: AgentContext): Promise<void> {
  const claims = store.claims(host);
  for (const ref of await store.services()) {
    const instances = instancesOf(await store.graph(ref).newest().catch(skipDamaged))
      .filter((each) => each.host === host && (each.want !== "absent" || each.rests));
    for (const { id, epoch, claims: wanted } of instances) {
      const holder = { ...ref, instance: id, epoch, at: formatRfc3339(clock.nowMs()) };
      for (const { kind, key } of wanted) {
        const result = await claims.take(kind, key, holder, { isPlaced: true });
        if (result.taken) continue;
        await claims.free(kind, key, result.by);
        await claims.take(kind, key, holder, { isPlaced: true });
      }
    }
  }
}
