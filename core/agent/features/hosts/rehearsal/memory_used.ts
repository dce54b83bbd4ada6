import { formatServiceRef, message, type Problem, problem, suggest } from "../../../../base/mod.ts";
import { isDownOrLeft } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { askHosts } from "../../../runtime/members/ask_hosts.ts";
import type { UsedMemory } from "../../../runtime/members/peers.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";

const commandMsMax = 10_000;
/** The maximum number of units in one `systemctl show` command. */
const unitsMax = 500;

/** Returns the peak (or else current) memory use of this host's instances, as measured by systemd. */
export async function localMemoryUse(
  { options: { systemd }, own, processes }: Pick<EngineContext, "options" | "own" | "processes">,
): Promise<readonly UsedMemory[]> {
  if (systemd === "none") return [];
  const owners = new Map<string, Omit<UsedMemory, "bytes">>();
  for (const ref of await own.ledger.services()) {
    for (const [instance, resources] of await own.ledger.of(ref)) {
      for (const each of resources) {
        if (/^unit:.*\.service$/.test(each)) owners.set(each.slice(5), { ref, instance });
      }
    }
  }
  const used: UsedMemory[] = [];
  const units = [...owners.keys()];
  for (let at = 0; at < units.length; at += unitsMax) {
    const { exit, stdout } = await processes.run({
      argv: [
        "systemctl",
        ...systemd === "user" ? ["--user"] : [],
        ...["show", "--property=Id,MemoryPeak,MemoryCurrent", "--"],
        ...units.slice(at, at + unitsMax),
      ],
      timeoutMs: commandMsMax,
    });
    if (exit !== 0) continue;
    for (const [unit, bytes] of readMemory(stdout)) {
      const owner = owners.get(unit);
      if (owner) used.push({ ...owner, bytes });
    }
  }
  return used;
}

/** Parses `systemctl show` output. Older systemd versions report no peak, and unset values are not numeric. */
export function readMemory(text: string): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const block of text.split(/\n\n+/)) {
    const values = new Map(
      block.split("\n").map((line) => {
        const at = line.indexOf("=");
        return [line.slice(0, at), line.slice(at + 1)];
      }),
    );
    const [bytes] = ["MemoryPeak", "MemoryCurrent"].map((name) => values.get(name) ?? "")
      .filter((value) => /^\d{1,15}$/.test(value)).map(Number);
    const unit = values.get("Id");
    if (unit !== undefined && bytes !== undefined) found.set(unit, bytes);
  }
  return found;
}

/** The memory use on all hosts, with a warning for each host that could not be measured. */
export interface MeasuredMemory {
  /** Returns the highest memory use among the replicas of each vertex. */
  readonly of: (state: ServiceState) => ReadonlyMap<string, number>;
  readonly problems: readonly Problem[];
}

export async function measureMemory(context: EngineContext): Promise<MeasuredMemory> {
  const { membership, store } = context;
  const problems: Problem[] = [];
  const ids = (await store.hosts()).filter((id) =>
    !isDownOrLeft({ liveness: membership.liveness(id) })
  );
  const answers = await askHosts(context, ids, {
    timeoutMs: 2 * commandMsMax,
    local: () => localMemoryUse(context),
    remote: (peer) => peer.memoryUsed(),
  });
  for (const [id, { unknown }] of answers) {
    if (unknown) problems.push(unmeasured((await store.host(id).read())?.name ?? id, unknown));
  }
  const all = [...answers.values()].map(({ value = [] }) => value);
  if (all.every((each) => each.length === 0)) problems.push(nothingMeasured);
  const byInstance = new Map(
    all.flat().map(({ ref, instance, bytes }) => [`${formatServiceRef(ref)}/${instance}`, bytes]),
  );
  const of = ({ ref, instances }: ServiceState) => {
    const peaks = new Map<string, number>();
    for (const { id, vertex } of instances) {
      const bytes = byInstance.get(`${formatServiceRef(ref)}/${id}`);
      if (bytes !== undefined) peaks.set(vertex, Math.max(bytes, peaks.get(vertex) ?? 0));
    }
    return peaks;
  };
  return { of, problems };
}

/** systemd measures no memory use without the kernel's memory controller. */
const nothingMeasured = problem("AGENT_HOST_UNKNOWN", {
  severity: "warning",
  what: "Cannot measure how much memory the instances have used",
  why: "No host has systemd memory accounting",
  fix:
    "Set the property memory in templates, or turn memory accounting on: DefaultMemoryAccounting=yes",
});

function unmeasured(host: string, { code, what, why }: Problem): Problem {
  const isOlder = code === "API_NOT_FOUND";
  return problem("AGENT_HOST_UNKNOWN", {
    severity: "warning",
    what: `Cannot read the memory that programs use on host "${host}"`,
    where: { host },
    why: isOlder ? "Its agent is of an older version" : why ?? what,
    ...(isOlder && { fix: message("Run ", suggest("install", "host"), " on that host") }),
  });
}
