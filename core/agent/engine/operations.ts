/** API operations that plan and change services, and the kernel's peer operations. */

import { z } from "zod";
import { ProblemError, type ServiceRef } from "../../base/mod.ts";
import { bindMethods, operationFactory, refOf } from "../runtime/api/operation.ts";
import { namePath, namespaceQuery, servicePath, serviceQuery } from "../runtime/api/schemas.ts";
import type { RequestedBy } from "../runtime/context/progress.ts";
import { hostPlanRequest, ownedThere } from "../runtime/members/peers.ts";
import { upkeepAnswer, upkeepRequest } from "../runtime/members/maintenance_requests.ts";
import { serviceView } from "../services/state/views.ts";
import { ejectService } from "./deploy/eject.ts";
import {
  changeFolder,
  type FolderChange,
  folderChange,
  folderView,
  listFolders,
} from "./deploy/folders.ts";
import { readHistory } from "./deploy/history.ts";
import {
  deleteQuery,
  deployAnswer,
  deployBody,
  type DeployRequest,
  ejectAnswer,
  type EjectOptions,
  generationView,
  hostPlan,
  planView,
  restartOptions,
  type RollbackOptions,
  rollbackOptions,
  savedPlan,
  stopOptions,
} from "./deploy/requests.ts";
import { rollBackTo } from "./deploy/rollbacks.ts";
import { renderScript } from "./deploy/script.ts";
import type { Kernel } from "./mod.ts";

export function engineHandlers(kernel: Kernel) {
  const { deployer, isolation, store, summaries } = kernel;
  return {
    services: isolation.guardAll({
      ...bindMethods(deployer, "plan", "deploy", "delete", "restart", "stop", "start"),
      list: async (namespace?: string) => (await summaries.all(namespace)).map(({ view }) => view),
      async script(request: DeployRequest) {
        const { hosts, problems, hasSecretInputs } = await deployer.planFresh(request);
        const error = problems.find((each) => each.severity === "error");
        if (error) throw new ProblemError(error);
        return { script: renderScript(hosts, hasSecretInputs) };
      },
      eject: (ref: ServiceRef, options: EjectOptions & RequestedBy) =>
        ejectService(kernel, deployer, ref, options),
      history: (ref: ServiceRef) => readHistory(store, ref),
      rollback: (ref: ServiceRef, options: RollbackOptions & RequestedBy) =>
        rollBackTo(kernel, deployer, ref, options),
    }),
    folders: isolation.guardAll({
      list: () => listFolders(store),
      change: (name: string, change: FolderChange) => changeFolder(store, name, change),
    }),
  };
}

const operation = operationFactory<ReturnType<typeof engineHandlers>>();

const changesService = { response: deployAnswer, hasPlans: true, failsOnErrors: true } as const;

export const engineOperations = {
  services: operation({
    access: { role: "viewer", scope: "cluster" },
    query: namespaceQuery,
    response: z.array(serviceView),
    handle: (agent, { query }) => agent.services.list(query.namespace),
  }),
  deploy: operation({
    access: { role: "admin" },
    path: servicePath,
    body: deployBody.extend({
      plan: savedPlan.optional(),
      confirm: z.boolean().optional(),
    }),
    ...changesService,
    handle: (agent, { path, body }, { by }) =>
      agent.services.deploy({ ref: refOf(path), ...body, by }),
  }),
  delete: operation({
    access: { role: "admin" },
    path: servicePath,
    query: deleteQuery,
    ...changesService,
    handle: (agent, { path, query }, { by }) =>
      agent.services.delete(refOf(path), { ...query, by }),
  }),
  eject: operation({
    access: { role: "admin" },
    path: servicePath,
    body: z.strictObject({ confirm: z.boolean().optional(), dryRun: z.boolean().optional() }),
    response: ejectAnswer,
    handle: (agent, { path, body }, { by }) => agent.services.eject(refOf(path), { ...body, by }),
  }),
  plan: operation({
    access: { role: "reader", scope: "namespace" },
    path: servicePath,
    body: deployBody,
    response: planView,
    hasPlans: true,
    handle(agent, { path, body }, { checkPlanAccess }) {
      checkPlanAccess(body);
      return agent.services.plan({ ref: refOf(path), ...body });
    },
  }),
  script: operation({
    access: { role: "reader", scope: "namespace" },
    path: servicePath,
    body: deployBody,
    response: z.strictObject({ script: z.string() }),
    handle(agent, { path, body }, { checkPlanAccess }) {
      checkPlanAccess(body);
      return agent.services.script({ ref: refOf(path), ...body });
    },
  }),
  history: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    response: z.array(generationView),
    handle: (agent, { path }) => agent.services.history(refOf(path)),
  }),
  rollback: operation({
    access: { role: "admin" },
    path: servicePath,
    body: rollbackOptions,
    ...changesService,
    handle: (agent, { path, body }, { by }) =>
      agent.services.rollback(refOf(path), { ...body, by }),
  }),
  restart: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: restartOptions,
    ...changesService,
    handle: (agent, { path, body: { instances = [], ...planned } }, { by }) =>
      agent.services.restart(refOf(path), instances, { ...planned, by }),
  }),
  stop: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: stopOptions,
    ...changesService,
    handle: (agent, { path, body }, { by }) => agent.services.stop(refOf(path), { ...body, by }),
  }),
  start: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: stopOptions,
    ...changesService,
    handle: (agent, { path, body }, { by }) => agent.services.start(refOf(path), { ...body, by }),
  }),
  folders: operation({
    access: { role: "viewer", scope: "cluster" },
    response: z.array(folderView),
    handle: (agent) => agent.folders.list(),
  }),
  changeFolder: operation({
    access: { role: "admin" },
    path: namePath,
    body: folderChange,
    response: folderView,
    handle: (agent, { path, body }) => agent.folders.change(path.name, body),
  }),
  hostPlan: operation({
    access: { role: "host" },
    body: hostPlanRequest,
    response: hostPlan,
    handle: (_, { body }, { peer }) => peer().hostPlan(body),
  }),
  owned: operation({
    access: { role: "host" },
    query: serviceQuery,
    response: ownedThere,
    handle: (_, { query }, { peer }) => peer().owned(query),
  }),
  upkeep: operation({
    access: { role: "host" },
    body: upkeepRequest,
    response: upkeepAnswer,
    handle: (_, { body }, { peer }) => peer().upkeep(body),
  }),
};
