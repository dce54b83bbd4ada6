/** Collects the usage of a namespace or a service from the hosts that run its instances. */
import {
  formatServiceRef,
  type Message,
  type Problem,
  problem,
  suggest,
} from "../../../base/mod.ts";
import { isProgram, sliceOf } from "../../../plan/mod.ts";
import type { Quotas } from "../../../store/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { askHosts } from "../../runtime/members/ask_hosts.ts";
import type { InstanceUsage, UsageView } from "../../runtime/members/usage.ts";
import { readConfinement } from "../confinement/read_confinement.ts";
import type { LocalUsage } from "./local_usage.ts";
import { readNamedServices } from "../../services/state/read_services.ts";

const timeoutMs = 15_000;

export async function readUsage(
  kernel: Kernel,
  local: LocalUsage,
  wanted: { readonly namespace: string; readonly service?: string },
): Promise<UsageView> {
  const placed = (await readNamedServices(kernel, wanted)).flatMap(({ graph, instances, ref }) =>
    instances.filter(({ vertex: id, want }) => {
      const vertex = graph?.spec.clout.vertexes.get(id);
      return want !== "absent" &&
        (isProgram(vertex) || vertex?.types.includes("org.khutulun:1.0::Directory"));
    }).map(({ host, id }) => ({ ref, host, id }))
  );
  const answers = await askHosts<readonly InstanceUsage[]>(kernel, placed.map(({ host }) => host), {
    timeoutMs,
    local: () => local.measure(wanted),
    remote: (peer) => peer.localUsage(wanted),
  });
  const instances = placed.flatMap(({ host, id, ref }) =>
    answers.get(host)?.value?.find((each) =>
      each.instance === id && each.ref.service === ref.service
    ) ?? []
  );
  const silent = [...answers].flatMap(([host, { unknown }]) =>
    unknown
      ? [
        problem("AGENT_HOST_UNKNOWN", {
          severity: "warning",
          what: `The usage on host "${host}" is unknown`,
          why: unknown.why ?? unknown.what,
        }),
      ]
      : []
  );
  const { quotas } = await readConfinement(kernel.store, wanted.namespace) ?? {};
  return { instances, problems: [...silent, ...quotas ? unenforced(quotas, instances) : []] };
}

function unenforced(quotas: Quotas, instances: readonly InstanceUsage[]): Problem[] {
  const found = new Map<string, Problem>();
  const warn = (what: string, why: string, fix: Message): unknown =>
    found.set(what, problem("AGENT_CONFINEMENT", { severity: "warning", what, why, fix }));
  for (const { host, memoryBytes, ref, slice, tasks } of instances) {
    if (slice === undefined) continue;
    const name = formatServiceRef(ref);
    if (slice !== sliceOf(ref.namespace)) {
      warn(
        `The quotas do not limit service "${name}" yet`,
        "It was started before the namespace had a slice",
        suggest(`service restart ${name}`),
      );
    } else if (
      quotas.memoryBytes && memoryBytes === undefined || quotas.tasks && tasks === undefined
    ) {
      warn(
        `Host "${host}" cannot enforce the quotas`,
        "systemd lacks the control group controller memory or pids",
        "Boot the host with cgroup v2 and these controllers",
      );
    }
  }
  return [...found.values()];
}
