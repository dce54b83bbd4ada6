/**
 * Garbage collection of template versions, uploaded files and the chunks of folders.
 *
 * Only template versions with folders or images are removed. Such a version is unused if its name refers to another version, and no
 * graph or retained request needs it. A version that a deploy has stored is also unused if it is the last version of its name. A chunk is unused
 * if no stored package lists it. Both are removed only after a grace period, because deploys and saved plans upload before they write.
 */
import { commonNamespace, folderIndexName } from "../../../base/mod.ts";
import type { PackageRef, Store } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { leaderOrder, liveHosts } from "../../runtime/controllers/leader_order.ts";
import { parseFolderIndex } from "./folder_index.ts";
import { pinnedRefs } from "./pins.ts";
import { substitutesIn } from "./substitutes.ts";

const hourMs = 60 * 60 * 1_000;
const intervalMs = 6 * hourMs;
const versionGraceMs = 5 * hourMs;
const chunkGraceMs = 23 * hourMs;

export function pruneController(
  { clock, host, membership, store }: Pick<AgentContext, "clock" | "host" | "membership" | "store">,
): Controller {
  /** The time of the first sweep that found an entry unused. Each sweep replaces the map. */
  let unusedSince = new Map<string, number>();
  return {
    name: "prune-packages",
    action: "remove unused template files",
    initialDelay: { ms: hourMs },
    interval: { ms: intervalMs },
    async reconcile(_, signal): Promise<void> {
      const before = unusedSince;
      unusedSince = new Map();
      if (leaderOrder("prune-packages", liveHosts(membership))[0] !== host) return;
      const nowMs = clock.monotonicMs();
      const isDue = (key: string, graceMs: number): boolean => {
        unusedSince.set(key, before.get(key) ?? nowMs);
        return nowMs - unusedSince.get(key)! >= graceMs;
      };
      const namespaces = await store.chunks.namespaces();
      // A cluster that has never stored a folder need not read the history of every service.
      for (const ref of namespaces.length > 0 ? await unusedVersions(store) : []) {
        if (signal.aborted) return;
        if (!isDue(keyOf(ref), versionGraceMs)) continue;
        // A deploy of the same files may have made the version current or needed again.
        const isUnused = !await isCurrent(store, ref) ||
          (await unusedVersions(store)).some((each) => keyOf(each) === keyOf(ref));
        if (isUnused) await store.packages.remove(ref);
      }
      await store.packages.removeUnusedFiles();
      for (const namespace of namespaces) {
        if (signal.aborted) return;
        const used = await usedChunks(store, namespace);
        const due = (await store.chunks.list(namespace))
          .filter((digest) => !used.has(digest) && isDue(`${namespace} ${digest}`, chunkGraceMs));
        await store.chunks.remove(namespace, due, () => usedChunks(store, namespace));
      }
    },
  };
}

/** Any read error ends the sweep, because the unread document may need a version. */
async function unusedVersions(store: Store): Promise<PackageRef[]> {
  const needed = new Set<string>();
  for (const service of await store.services()) {
    const asked = store.asked(service);
    for (const generation of await asked.history()) {
      const spec = (await asked.at(generation))?.spec;
      if (spec === undefined) continue;
      const pinned = [spec.substitutes, spec.asked.earlierPins?.substitutes]
        .flatMap((pins) => pinnedRefs("template", pins));
      for (const ref of [spec.template, ...pinned]) needed.add(keyOf(ref));
    }
    const graph = await store.graph(service).listed();
    for (const { ref } of graph ? substitutesIn(graph.spec.clout) : []) needed.add(keyOf(ref));
  }
  const unused: PackageRef[] = [];
  for (const namespace of new Set([...await store.namespaces(), commonNamespace])) {
    const versions = await store.packages.list(namespace, "template");
    for (const { kind, name, digest, facts } of versions) {
      const ref = { namespace, kind, name, digest };
      if (needed.has(keyOf(ref)) || (await foldersOf(store, ref)).length === 0) continue;
      // If other versions remained, removing the current version would make an older version current.
      const isOrphan = facts.deployed === true &&
        versions.filter((each) => each.name === name).length === 1;
      if (isOrphan || !await isCurrent(store, ref)) unused.push(ref);
    }
  }
  return unused;
}

async function foldersOf({ packages }: Store, ref: PackageRef): Promise<string[]> {
  return Object.values(parseFolderIndex(await packages.file(ref, folderIndexName)).folders);
}

async function usedChunks(store: Store, namespace: string): Promise<Set<string>> {
  const { chunks, packages } = store;
  const folders = new Set<string>();
  for (const kind of ["template", "profile"] as const) {
    for (const ref of await packages.list(namespace, kind)) {
      for (const digest of await foldersOf(store, ref)) folders.add(digest);
    }
  }
  const used = new Set<string>();
  for (const folder of folders) {
    for (const digest of await chunks.reachableFrom(namespace, folder)) used.add(digest);
  }
  return used;
}

/** A name without a current version belongs to an interrupted registration, which may still complete. */
async function isCurrent({ packages }: Store, ref: PackageRef): Promise<boolean> {
  return ((await packages.current(ref))?.digest ?? ref.digest) === ref.digest;
}

function keyOf({ namespace, name, digest }: PackageRef): string {
  return `${namespace}/${name}@${digest}`;
}
