import { type Problem, problem } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { FileError } from "../../../ports/mod.ts";
import { directoryUses } from "../../services/users/directory_owners.ts";
import { runAsOf } from "../../services/users/run_as.ts";
import type { EngineContext } from "../engine_context.ts";

/** Returns a warning for each directory that a service user writes to, but that the agent will not give to that user. */
export async function unwritableDirectories(
  { files, host }: Pick<EngineContext, "files" | "host">,
  items: readonly Item[],
  clout: Clout,
  steps: readonly Step[],
): Promise<Problem[]> {
  const changing = new Set(steps.map(({ item }) => item));
  const problems: Problem[] = [];
  for (const use of directoryUses(items, clout)) {
    const writer = use.writers.find((each) => runAsOf(each) === "service" && changing.has(each.id));
    if (writer === undefined) continue;
    const { user, user_id: id } = writer.properties;
    const { mode, owner, source } = use.directory.properties;
    // A mounted file system is not examined, because its server may hang.
    const found = source ? undefined : await files.stat(use.path).catch((error) => {
      if (error instanceof FileError) return error;
      throw error;
    });
    if (found instanceof FileError) {
      problems.push(problem("AGENT_START_UNMET", {
        severity: "warning",
        what: `Cannot check whether instance "${writer.id}" can write to "${use.path}"`,
        where: { host, subject: writer.id },
        why: found.message,
        fix:
          `Check the directory's disk or file server, and that "${user}" can write to the directory`,
      }));
      continue;
    }
    const isGiven = use.owners.length > 0 && !source && (found === undefined || use.isManaged);
    const isOwner = owner
      ? [user, String(id)].includes(String(owner).split(":")[0])
      : found?.uid === id;
    const isOpen = ((parseInt(String(mode), 8) | (found?.mode ?? 0)) & 0o002) !== 0;
    if (isGiven || isOwner || isOpen) continue;
    problems.push(problem("AGENT_START_UNMET", {
      severity: "warning",
      what:
        `Instance "${writer.id}" runs as "${user}", which may be unable to write to "${use.path}"`,
      where: { host, subject: writer.id },
      why: owner
        ? `The directory's owner is "${owner}"`
        : use.owners.length === 0
        ? "Programs with different users write to the directory"
        : "Khutulun did not create the directory, so it keeps its owner",
      fix: use.owners.length > 0
        ? `Run chown -R ${id}:${id} on the directory, or set read_only on the requirement`
        : "Remove the owner, give the programs one user, or set read_only on the requirement",
    }));
  }
  return problems;
}
