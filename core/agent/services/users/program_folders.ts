/**
 * Keeps the data of a `Directory` from becoming the folder of a program's artifacts.
 *
 * Both have the same default path if their nodes have the same name. Root writes into a program's folder and mounts its
 * files, so a service user who has had access to the folder could redirect root with a symbolic link.
 */
import { type Problem, problem } from "../../../base/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { serviceUserIds } from "./service_user.ts";
import { rangeOf } from "./id_ranges.ts";

type Context = Pick<AgentContext, "files" | "options">;

/** Returns a problem if `path` belongs to a service user, and so must not become the folder of the program `id`. */
export async function checkProgramFolder(
  { files, options }: Context,
  id: string,
  path: string,
): Promise<Problem | undefined> {
  const { uid = 0 } = await files.stat(path) ?? {};
  const isServiceUser = uid >= serviceUserIds.min && uid <= serviceUserIds.max;
  if (!isServiceUser && rangeOf(uid) === undefined) return undefined;
  return problem("AGENT_SERVICE_USER", {
    what: `Cannot use "${path}" for the files of ${id}`,
    where: { host: options.hostName, subject: id },
    why: "It has the data of an earlier Directory of that name, and belongs to a service's user",
    fix: "Give the program's node another name",
  });
}

/** Returns the problems of programs whose folder belongs to a service user, by item id. */
export async function findUnsafeFolders(
  context: Context,
  programs: readonly Item[],
): Promise<ReadonlyMap<string, Problem>> {
  const problems = new Map<string, Problem>();
  for (const { id, name } of programs) {
    const found = await checkProgramFolder(context, id, `${context.options.paths.data}/${name}`);
    if (found) problems.set(id, found);
  }
  return problems;
}
