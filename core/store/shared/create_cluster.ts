import { commonNamespace, defaultNamespace, fail, message, suggest } from "../../base/mod.ts";
import { writeYaml } from "../../yaml/mod.ts";
import { linkExclusively } from "../files/exclusive_link.ts";
import { readCluster } from "./cluster_file.ts";
import { contextOf, type StoreContext, type StoreOptions } from "../files/context.ts";
import { makeDurableDirectory, removeIfThere } from "../files/directories.ts";
import { guarded } from "../files/file_problems.ts";
import { temporaryPath } from "../files/temporary_files.ts";
import { whileMounted } from "../mount/mount_guard.ts";
import { stateFormat } from "../schemas/documents.ts";
import type { ClusterSpec } from "../schemas/hosts.ts";
import { Layout } from "../files/layout.ts";
import { restrictRoot } from "./open_store.ts";
import { sharedStore } from "./shared_store.ts";
import type { Store } from "../store.ts";

/**
 * Creates the state of a new cluster, for `khutulun seed`.
 *
 * The directory must be missing, empty, or left over from an interrupted seed. An existing cluster fails with
 * `STATE_EXISTS`, and other files fail with `STATE_NOT_A_CLUSTER`.
 */
export function createCluster(
  options: StoreOptions,
  cluster: { readonly name: string; readonly mode: ClusterSpec["mode"]; readonly id?: string },
): Promise<Store> {
  const context = contextOf(options);
  const layout = new Layout(context.root);
  return guarded(context, `create a cluster in "${context.root}"`, async () => {
    await makeDurableDirectory(context, context.root);
    await requireEmptyDirectory(context, layout);
    for (const path of [layout.secrets, layout.tokens, layout.audit]) {
      await makeDurableDirectory(context, path, 0o700);
    }
    for (const name of [commonNamespace, defaultNamespace]) {
      await makeDurableDirectory(context, layout.services(name));
    }
    await makeDurableDirectory(context, layout.hosts);
    await restrictRoot(context);
    const id = cluster.id ?? newId(context);
    await linkCluster(context, layout, {
      id,
      name: cluster.name,
      mode: cluster.mode,
      format: stateFormat,
      created: new Date(context.clock.nowMs()).toISOString(),
    });
    return sharedStore(whileMounted(context, id));
  });
}

/** File names that a new cluster's state directory may already have: from an interrupted `khutulun seed`, or from the file system. */
const allowedEntries = new Set([
  "secrets",
  "tokens",
  "audit",
  "namespaces",
  "hosts",
  "lost+found",
  ".snapshot",
]);

async function requireEmptyDirectory(context: StoreContext, layout: Layout): Promise<void> {
  const { files, root, writer } = context;
  if (await files.stat(layout.cluster)) {
    const { name, id } = await readCluster(context);
    fail("STATE_EXISTS", {
      what: `Cannot create a cluster in "${root}": cluster "${name}" exists there`,
      where: { host: writer.host, subject: root },
      why: `Its id is ${id}`,
      fix: message("Name another directory; to add this host to that cluster: ", suggest("join")),
    });
  }
  const unexpected = (await files.list(root)).filter((name) =>
    !allowedEntries.has(name) && !name.endsWith(".tmp")
  );
  if (unexpected.length === 0) return;
  fail("STATE_NOT_A_CLUSTER", {
    what: `Cannot create a cluster in "${root}": the directory is not empty`,
    where: { host: writer.host, subject: root },
    why: `It holds "${unexpected[0]}"${
      unexpected.length > 1 ? ` and ${unexpected.length - 1} more` : ""
    }`,
    fix: "Name an empty directory, or one that does not exist yet",
  });
}

async function linkCluster(
  context: StoreContext,
  layout: Layout,
  cluster: ClusterSpec,
): Promise<void> {
  const { files, root } = context;
  const temporary = temporaryPath(context, layout.cluster);
  const { id, name, mode, format, created } = cluster;
  await files.writeNew(temporary, writeYaml({ id, name, mode, format, created }));
  try {
    if (!await linkExclusively(files, temporary, layout.cluster)) {
      await requireEmptyDirectory(context, layout);
    }
    await files.syncDirectory(root);
  } finally {
    await removeIfThere(context, temporary).catch(() => {});
  }
}

function newId(context: StoreContext): string {
  const bytes = context.random.bytes(16);
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
