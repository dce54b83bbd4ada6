import { fail } from "../../base/mod.ts";
import { readCluster } from "./cluster_file.ts";
import { contextOf, type StoreContext, type StoreOptions } from "../files/context.ts";
import { listNames, removeIfThere } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { whileMounted } from "../mount/mount_guard.ts";
import { sharedStore } from "./shared_store.ts";
import type { HostStore, Store } from "../store.ts";

/**
 * Opens a cluster's state and verifies that it is writable. If `expected.cluster` is set, the cluster id must match.
 *
 * An empty directory is treated as an unmounted file system, never as a new cluster. If the state is unmounted later,
 * operations fail with `STATE_UNREACHABLE`.
 */
export function openStore(
  options: StoreOptions,
  expected: { readonly cluster?: string } = {},
): Promise<Store> {
  const context = contextOf(options);
  return guarded(context, `open the state in "${context.root}"`, async () => {
    const cluster = await readCluster(context);
    if (expected.cluster !== undefined && cluster.id !== expected.cluster) {
      fail("STATE_OTHER_CLUSTER", {
        what: `Cannot use the state in "${context.root}": it belongs to cluster "${cluster.name}"`,
        where: { host: context.writer.host, subject: context.root },
        why: `Its id is ${cluster.id}; this host belongs to ${expected.cluster}`,
        fix: "Mount the state of this host's own cluster there, or let the host join this one",
      });
    }
    await tryWriting(context);
    await restrictRoot(context);
    const store = sharedStore(whileMounted(context, cluster.id));
    await store.sweep();
    return store;
  });
}

/** Only a write reveals that a file system has become read-only. */
async function tryWriting(context: StoreContext): Promise<void> {
  const { files, root, writer } = context;
  // The name is fixed per host, so the next open removes a file that a crash left behind.
  const path = `${root}/.write-test.${writer.host}.tmp`;
  await files.append(path, "");
  await removeIfThere(context, path);
}

/**
 * Opens only the hosts' documents, for a process that runs beside a host's agent. Skips the write test and the cleanup,
 * which could disturb the agent's writes.
 */
export function openHostRecords(
  options: StoreOptions,
  cluster: string,
): HostStore & Pick<Store, "cluster"> {
  return sharedStore(whileMounted(contextOf(options), cluster));
}

const groupAndOthers = 0o077;

/**
 * Makes the state directory accessible only to its owner, because it holds inputs, template files and log excerpts. All
 * agents run as the same user. If the root belongs to another user, as the top of a share may, its subdirectories are
 * restricted instead.
 */
export async function restrictRoot(context: Pick<StoreContext, "files" | "root">): Promise<void> {
  if (await restrict(context, await context.files.realPath(context.root))) return;
  for (const name of await listNames(context, context.root)) {
    await restrict(context, `${context.root}/${name}`);
  }
}

/** Returns false if the file system refuses the change. */
async function restrict({ files }: Pick<StoreContext, "files">, path: string): Promise<boolean> {
  const found = await files.stat(path);
  if (found?.kind !== "directory" || (found.mode & groupAndOthers) === 0) return true;
  try {
    await files.setMode(path, found.mode & ~groupAndOthers);
    return true;
  } catch (error) {
    if (isFileError(error, "EPERM", "EACCES", "EROFS", "EIO")) return false;
    throw error;
  }
}
