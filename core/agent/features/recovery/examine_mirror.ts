import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";

/** Reads all files of this host's mirror, and returns the paths of the damaged files. */
export async function damagedMirrorFiles({ own: { mirror } }: AgentContext): Promise<string[]> {
  await mirror.index().read();
  for (const ref of await mirror.services()) {
    await mirror.entry(ref).read();
    await mirror.template(ref).read();
  }
  return [...mirror.damaged];
}

/** `skipped` are the damaged files that the last restore could not use. */
export async function examineMirror(
  context: AgentContext,
  skipped: readonly string[],
): Promise<DoctorFinding[]> {
  const warning = { check: "state: mirror", status: "warning" } as const;
  return [
    ...skipped.map((path) => ({
      ...warning,
      message:
        `The restore of the state could not use the damaged file "${path}", so changes since the backup may be missing`,
      fix:
        "Repeat the deploys and deletions since the backup. A restart of the agent clears this warning",
    })),
    ...(await damagedMirrorFiles(context)).filter((path) => !skipped.includes(path)).map((
      path,
    ) => ({
      ...warning,
      message:
        `"${path}" is damaged, so a restore of the state could miss changes since the last backup`,
      fix:
        "Check this host's disk, and back up the state now. The next deploy of the service replaces the file",
    })),
  ];
}
