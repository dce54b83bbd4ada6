/** Finds the namespaces whose programs have recently been denied a process or thread, because of the task quota. */
import {
  formatServiceRef,
  type Message,
  message,
  suggest,
  withParts,
} from "../../../../base/mod.ts";
import { partsOfInstanceId, sliceOf } from "../../../../plan/mod.ts";
import { ifMissing } from "../../../../ports/mod.ts";
import type { FailureSpec } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { localResources } from "./local_resources.ts";

const parent = "/sys/fs/cgroup/system.slice";
const recentMinutes = 5;

export function quotaFix(namespace: string): Message {
  return message(
    "Use less, or ask an administrator for a larger quota. To see the largest users: ",
    suggest(`namespace show ${namespace}`),
  );
}

export class TaskQuotas {
  /** By slice. */
  readonly #seen = new Map<string, { denials: number; reachedMs: number }>();

  constructor(private readonly context: AgentContext) {}

  async failures(): Promise<Record<string, Omit<FailureSpec, "since">>> {
    const { clock, files, host, options: { hostName, systemd } } = this.context;
    const failures: Record<string, Omit<FailureSpec, "since">> = {};
    const names = systemd === "system" ? await files.list(parent).catch(ifMissing([])) : [];
    for (const slice of names.filter((each) => each.startsWith("system-khutulun."))) {
      const read = async (file: string): Promise<number> =>
        Number(
          /\d+/.exec(await files.readText(`${parent}/${slice}/${file}`).catch(ifMissing("")))?.[0],
        );
      const quota = await read("pids.max");
      if (Number.isNaN(quota)) continue;
      // Before Linux 6.11, the slice has no counter of its own denials, so only a full slice is noticed.
      const denials = await read("pids.events.local") || 0;
      const seen = this.#seen.getOrInsert(slice, { denials, reachedMs: -Infinity });
      if (denials > seen.denials || await read("pids.current") >= quota) {
        seen.reachedMs = clock.monotonicMs();
      }
      seen.denials = denials;
      if (clock.monotonicMs() - seen.reachedMs > recentMinutes * 60_000) continue;
      for (const { ref, instance } of await localResources(this.context, "unit:")) {
        if (sliceOf(ref.namespace) !== slice) continue;
        failures[`tasks ${host} ${formatServiceRef(ref)}`] ??= withParts({
          ...{ kind: "tasks", host, of: { ref, name: partsOfInstanceId(instance).node } },
          title: `${formatServiceRef(ref)} may be unable to start processes on ${hostName}`,
          why:
            `Namespace "${ref.namespace}" reached its task quota of ${quota} in the last ${recentMinutes} minutes`,
          fix: quotaFix(ref.namespace),
        });
      }
    }
    return failures;
  }
}
