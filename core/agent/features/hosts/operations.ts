/** API operations on hosts and rolling reboots. */

import * as z from "zod";
import type { Kernel } from "../../engine/mod.ts";
import { bindMethods, operationFactory } from "../../runtime/api/operation.ts";
import { dnsLabel } from "../../runtime/api/schemas.ts";
import { requirementsRequest, unmetRequirements, usedMemory } from "../../runtime/members/peers.ts";
import { checkPlanAccess } from "../../services/packages/upload_access.ts";
import type { HostHandler } from "./admin/host_handler.ts";
import { listHosts } from "./admin/list_hosts.ts";
import { type RehearsalRequest, rehearsalRequest, rehearsalView } from "./rehearsal/views.ts";
import { rehearse } from "./rehearsal/rehearse.ts";
import { hostAnswer, hostChange, hostDetail, hostView } from "./admin/views.ts";
import type { RebootHandler } from "./reboots/reboot_handler.ts";
import { rebootRequest, rebootView } from "./reboots/views.ts";

export function hostHandlers(kernel: Kernel, admin: HostHandler, reboots: RebootHandler) {
  return {
    hosts: kernel.isolation.guardAll({
      ...bindMethods(admin, "change", "lose", "remove"),
      list: (namespaces?: readonly string[]) => listHosts(kernel, namespaces),
      get: (host: string, namespaces?: readonly string[]) => admin.show(host, namespaces),
      rehearse: (request: RehearsalRequest) => rehearse(kernel, request),
    }),
    reboots: kernel.isolation.guardAll(bindMethods(reboots, "begin", "get", "cancel")),
  };
}

const hostPath = z.strictObject({ host: dnsLabel });

const operation = operationFactory<ReturnType<typeof hostHandlers>>();

export const hostOperations = {
  hosts: operation({
    access: { role: "viewer", scope: "filtered" },
    response: z.array(hostView),
    handle: (agent, _, { namespaces }) => agent.hosts.list(namespaces),
  }),
  host: operation({
    access: { role: "viewer", scope: "filtered" },
    path: hostPath,
    response: hostDetail,
    handle: (agent, { path }, { namespaces }) => agent.hosts.get(path.host, namespaces),
  }),
  changeHost: operation({
    access: { role: "admin" },
    path: hostPath,
    body: hostChange,
    response: hostAnswer,
    hasPlans: true,
    handle: (agent, { path, body }, { by }) => agent.hosts.change(path.host, { ...body, by }),
  }),
  loseHost: operation({
    access: { role: "admin" },
    path: hostPath,
    response: hostAnswer,
    handle: (agent, { path }, { by }) => agent.hosts.lose(path.host, { by }),
  }),
  removeHost: operation({
    access: { role: "admin" },
    path: hostPath,
    query: z.strictObject({ confirm: z.stringbool().optional() }),
    response: z.null(),
    handle: (agent, { path, query }, { by }) =>
      agent.hosts.remove(path.host, { ...query, by }).then(() => null),
  }),
  reboot: operation({
    access: { role: "admin" },
    response: rebootView,
    handle: ({ reboots }) => reboots.get(),
  }),
  beginReboot: operation({
    access: { role: "admin" },
    body: rebootRequest,
    response: rebootView,
    handle: ({ reboots }, { body }, { by }) => reboots.begin({ ...body, by }),
  }),
  cancelReboot: operation({
    access: { role: "admin" },
    response: rebootView,
    handle: ({ reboots }, _, { by }) => reboots.cancel({ by }),
  }),
  rehearse: operation({
    access: { role: "viewer", scope: "cluster" },
    body: rehearsalRequest,
    response: rehearsalView,
    async handle(agent, { body }, call) {
      if (body.service) await checkPlanAccess(body.service, "admin", call);
      return await agent.hosts.rehearse(body);
    },
  }),
  unmetRequirements: operation({
    access: { role: "host" },
    body: requirementsRequest,
    response: unmetRequirements,
    handle: (_, { body }, { peer }) => peer().unmetRequirements(body.requirements),
  }),
  memoryUsed: operation({
    access: { role: "host" },
    response: usedMemory,
    handle: (_, _input, { peer }) => peer().memoryUsed(),
  }),
};
