/**
 * Finds recent out-of-memory kills. A unit's status is not enough: systemd restarts the unit within a second, and the victim may be only
 * one of its processes. The kernel's counter shows that there was a kill, and the journal names the victim.
 */
import { formatServiceRef, withParts } from "../../../../base/mod.ts";
import { partsOfInstanceId } from "../../../../plan/mod.ts";
import { ifMissing } from "../../../../ports/mod.ts";
import type { FailureSpec } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { type LocalResource, localResources } from "./local_resources.ts";
import { quotaFix } from "./task_quotas.ts";

/** A kill is a cause for this long. */
const recentMinutes = 15;
/** While there are kills, the journal is read at least this often. */
const refreshMs = 60_000;
const victimsNamedMax = 5;

/** systemd's message "A process of this unit has been killed by the OOM killer", which an agent without root can read too. */
const unitMessageId = "fe6faa94e7774663a0da52717891d8ef";

type Failures = Record<string, Omit<FailureSpec, "since">>;

interface Kill {
  /** The parts of the victim's control group. */
  readonly groups: readonly string[];
  /** Only the kernel's message has the program, and whether the host or a limit was exhausted. */
  readonly program?: string;
  readonly scope?: "host" | "limit" | "quota";
}

export class OomKills {
  #count = 0;
  #dueMs = Infinity;
  #failures: Failures = {};

  constructor(private readonly context: AgentContext) {}

  async failures(): Promise<Failures> {
    const { clock, files, options, processes } = this.context;
    if (options.systemd === "none") return {};
    const counters = await files.readText("/proc/vmstat").catch(ifMissing(""));
    const count = Number(/^oom_kill (\d+)$/m.exec(counters)?.[1] ?? 0);
    const isNew = count !== this.#count;
    if (!isNew && clock.monotonicMs() < this.#dueMs) return this.#failures;
    const { exit, stdout, stderr } = await processes.run({
      argv: [
        ...[
          "journalctl",
          "--quiet",
          "--output=cat",
          `--since=-${recentMinutes}min`,
          "--grep=oom-kill:|OOM killer",
        ],
        ...["_TRANSPORT=kernel", "+", `MESSAGE_ID=${unitMessageId}`],
      ],
      timeoutMs: 30_000,
    });
    this.#count = count;
    this.#dueMs = clock.monotonicMs() + refreshMs;
    // journalctl exits with 1 if no line matches.
    if (exit !== 0 && (exit !== 1 || stderr !== "")) return this.#failures;
    this.#failures = await this.#describe(parseKills(stdout));
    // The journal may lag behind the counter.
    if (isNew) this.#dueMs = 0;
    else if (Object.keys(this.#failures).length === 0) this.#dueMs = Infinity;
    return this.#failures;
  }

  async #describe(kills: readonly Kill[]): Promise<Failures> {
    const { host, options: { hostName } } = this.context;
    const units = await localResources(this.context, "unit:");
    const failures: Failures = {};
    const victims = new Set<string>();
    // The kernel's message says more, so it replaces systemd's.
    for (const kill of kills.toSorted((a, b) => Number(!b.scope) - Number(!a.scope))) {
      const owner = units.find(({ name }) => kill.groups.includes(name));
      if (owner) {
        const of = { ref: owner.ref, name: partsOfInstanceId(owner.instance).node };
        const key = `memory ${host} ${formatServiceRef(of.ref)}/${of.name}`;
        failures[key] = { kind: "memory", host, of, ...describeKill(hostName, owner, kill) };
      } else if (kill.scope === "host") {
        victims.add(`"${kill.program}" in /${kill.groups.join("/")}`);
        failures[`memory ${host}`] = {
          ...{ kind: "memory", host, title: `${hostName} ran out of memory` },
          why: `The kernel killed a process in the last ${recentMinutes} minutes`,
          details: describeVictims([...victims]),
          fix:
            `Limit the memory of services, or add memory. To find the largest users, run on ${hostName}: systemd-cgtop -m`,
        };
      }
    }
    return failures;
  }
}

function describeVictims(victims: readonly string[]): string {
  const rest = victims.length - victimsNamedMax;
  const named = victims.slice(0, victimsNamedMax);
  return `It was ${named.join(", then ")}${rest > 0 ? `, and ${rest} more` : ""}`;
}

function parseKills(journal: string): Kill[] {
  return journal.split("\n").flatMap((line): Kill[] => {
    const [, group, program] = /oom-kill:.*,task_memcg=\/(.*?),task=(.*),pid=/.exec(line) ?? [];
    const scope = /,oom_memcg=[^,]*\/system-khutulun\.\w+\.slice,/.test(line)
      ? "quota"
      : line.includes("CONSTRAINT_MEMCG")
      ? "limit"
      : "host";
    if (group !== undefined) return [{ groups: group.split("/"), program, scope }];
    const unit = /^(\S+\.service): /.exec(line)?.[1];
    return unit ? [{ groups: [unit] }] : [];
  });
}

function describeKill(
  host: string,
  { ref, instance }: LocalResource,
  { program, scope }: Kill,
): Pick<FailureSpec, "title" | "why" | "fix" | "parts"> {
  const because = {
    host: ", because the host had no free memory",
    limit: ", because the instance reached its memory limit",
    quota: `, because namespace "${ref.namespace}" reached its memory quota`,
  };
  return withParts({
    title: `${partsOfInstanceId(instance).node} of ${
      formatServiceRef(ref)
    } ran out of memory on ${host}`,
    why: `The kernel killed ${
      program ? `"${program}"` : "a process"
    } of ${instance} in the last ${recentMinutes} minutes${scope ? because[scope] : ""}`,
    fix: scope === "host"
      ? "Give the service a memory limit, or move it to a host with more memory"
      : scope === "quota"
      ? quotaFix(ref.namespace)
      : "Raise its memory limit, or reduce the program's memory use",
  });
}
