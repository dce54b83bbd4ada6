import * as z from "zod";
import type { Kernel } from "../../engine/mod.ts";
import { operationFactory } from "../../runtime/api/operation.ts";
import { dnsLabel, serviceQuery } from "../../runtime/api/schemas.ts";
import { instanceUsage, usageView } from "../../runtime/members/usage.ts";
import { readUsage } from "./cluster_usage.ts";
import type { LocalUsage } from "./local_usage.ts";

export function usageHandlers(kernel: Kernel, local: LocalUsage) {
  return kernel.isolation.guardAll({
    usage: (wanted: { readonly namespace: string; readonly service?: string }) =>
      readUsage(kernel, local, wanted),
  });
}

const operation = operationFactory<ReturnType<typeof usageHandlers>>();

export const usageOperations = {
  usage: operation({
    access: { role: "viewer", scope: "namespace" },
    path: z.strictObject({ namespace: dnsLabel }),
    query: z.strictObject({ service: dnsLabel.optional() }),
    response: usageView,
    handle: (agent, { path, query }) => agent.usage({ ...path, ...query }),
  }),
  localUsage: operation({
    access: { role: "host" },
    query: serviceQuery,
    response: z.array(instanceUsage),
    handle: (_, { query }, { peer }) => peer().localUsage(query),
  }),
};
