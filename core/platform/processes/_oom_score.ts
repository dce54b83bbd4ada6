import fs from "node:fs";

let isProtected: boolean | undefined;

/** Removes the agent's inherited protection from the OOM killer from a child, which may be a user's command or a backup tool. */
export function withoutOomProtection(child: Deno.ChildProcess): Deno.ChildProcess {
  try {
    isProtected ??= Number(fs.readFileSync("/proc/self/oom_score_adj", "utf8")) < 0;
    if (isProtected) fs.writeFileSync(`/proc/${child.pid}/oom_score_adj`, "0");
  } catch {
    // The child has already exited.
  }
  return child;
}
