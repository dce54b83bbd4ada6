/** Keeps the users of a shared volume from starting without their files. */
import { type Problem, problem } from "../../../../base/mod.ts";
import type { DataContext } from "./data_context.ts";

/** Returns a problem if the path is on a local disk, where each host would have different files. */
export async function notOnShare(
  { disks, options }: DataContext,
  id: string,
  path: string,
): Promise<Problem | undefined> {
  if ((await disks.of(path))?.isShared) return undefined;
  return problem("AGENT_DATA_MISSING", {
    what: `The shared volume ${id} is not on a share`,
    where: { host: options.hostName, subject: id },
    why: `"${path}" is on a local file system`,
    fix: "Correct the path, or add the share to /etc/fstab on every host",
  });
}
