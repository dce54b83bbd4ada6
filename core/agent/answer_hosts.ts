import type { Isolation } from "./runtime/fencing/isolation.ts";
import type { HostsContext } from "./features/hosts/admin/hosts_context.ts";
import type { HostUseCases } from "./features/hosts/admin/host_use_cases.ts";
import { listHosts } from "./features/hosts/admin/list_hosts.ts";
import { type HostAdmin, rehearse } from "./features/hosts/admin/mod.ts";

/** Answers what people ask of hosts. */
export function answerHosts(
  context: HostsContext,
  desk: HostAdmin,
  isolation: Isolation,
): HostUseCases {
  return {
    list: () => isolation.guard(() => listHosts(context)),
    get: (host) => isolation.guard(() => desk.show(host)),
    change: (host, change) => isolation.guard(() => desk.change(host, change)),
    lose: (host, asking) => isolation.guard(() => desk.lose(host, asking)),
    remove: (host, asking) => isolation.guard(() => desk.remove(host, asking)),
    rehearse: (request) => isolation.guard(() => rehearse(context, request)),
  };
}
