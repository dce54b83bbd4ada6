import type { Processes } from "../../../ports/mod.ts";
import { runProbe } from "./run_probe.ts";

/** A user's uid and primary gid. */
export interface HostUser {
  readonly uid: number;
  readonly gid: number;
}

/** Finds a user of this host by name. */
export async function findUser(
  processes: Pick<Processes, "run">,
  name: string,
): Promise<HostUser | undefined> {
  const { stdout, exit } = await runProbe(processes, {
    argv: ["getent", "passwd", name],
    timeoutMs: 10_000,
  });
  const [, , uid, gid] = stdout.split(":").map(Number);
  return exit === 0 && Number.isInteger(uid) && Number.isInteger(gid) ? { uid, gid } : undefined;
}
