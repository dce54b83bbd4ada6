import { fail, message, suggest } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { readIfThere } from "../files/directories.ts";
import { checkFormat, damaged, parseObject } from "../documents/serialization.ts";
import { guarded } from "../files/file_problems.ts";
import type { ClusterSpec } from "../schemas/hosts.ts";
import { Layout } from "../files/layout.ts";

/** Reads `cluster.yaml`. Each reason for a missing or unreadable file has its own problem code. */
export function readCluster(context: StoreContext): Promise<ClusterSpec> {
  const path = new Layout(context.root).cluster;
  return guarded(context, `read "${path}"`, async () => {
    // Opening the directory clears the NFS client's negative cache entry for the file.
    await context.files.statMany([context.root]);
    const text = await readIfThere(context, path);
    if (text === undefined) return await explainAbsence(context);
    const json = parseObject(text, path);
    checkFormat(json.format, path);
    const { id, name, mode, format, created } = json;
    const isWhole = [id, name, created].every((each) => typeof each === "string") &&
      (mode === "system" || mode === "user");
    if (!isWhole) damaged(path, "The id, name, mode or time of creation of the cluster is missing");
    return { id, name, mode, format, created } as unknown as ClusterSpec;
  });
}

async function explainAbsence(context: StoreContext): Promise<never> {
  const { root, files, writer } = context;
  const where = { host: writer.host, subject: root };
  if (!(await files.stat(root))) {
    fail("STATE_MISSING", {
      what: `Cannot open the state in "${root}": directory not found`,
      where,
      fix: message("Check the path; for a new cluster: ", suggest("seed")),
    });
  }
  if ((await files.list(root)).length === 0) {
    fail("STATE_EMPTY", {
      what: `Cannot open the state in "${root}": the directory is empty`,
      where,
      why: "Its file system is probably not mounted",
      fix: message("Mount the shared file system there; for a new cluster: ", suggest("seed")),
    });
  }
  const movedTo = await readMovedTo(context);
  if (movedTo !== undefined) {
    fail("STATE_MOVED", {
      what: `Cannot open the state in "${root}": it has moved to "${movedTo}"`,
      where,
      fix: "Mount the new directory, and name it with --state",
    });
  }
  fail("STATE_NOT_A_CLUSTER", {
    what: `Cannot open the state in "${root}": it has no cluster.yaml`,
    where,
    why: message("The directory has other files, or ", suggest("seed"), " was interrupted"),
    fix: message("Check the path; for a new cluster: ", suggest("seed"), ", in an empty directory"),
  });
}

/** Returns the path of the next copy if this copy of the state is retired. */
export function readMovedTo(context: StoreContext): Promise<string | undefined> {
  const path = new Layout(context.root).movedTo;
  return guarded(context, `read "${path}"`, async () => {
    await context.files.statMany([context.root]);
    return (await readIfThere(context, path))?.replace(/\n$/, "");
  });
}
