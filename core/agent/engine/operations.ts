/** API operations that plan and change services, and the kernel's peer operations. */

import * as z from "zod";
import { coversNamespace, type Problem, ProblemError, type ServiceRef } from "../../base/mod.ts";
import type { ServicePlan } from "../../plan/mod.ts";
import {
  bindMethods,
  type CallContext,
  operationFactory,
  refOf,
} from "../runtime/api/operation.ts";
import {
  dnsLabel,
  namePath,
  namespaceQuery,
  servicePath,
  serviceQuery,
} from "../runtime/api/schemas.ts";
import type { RequestedBy } from "../runtime/context/progress.ts";
import { hostPlanRequest, ownedThere } from "../runtime/members/peers.ts";
import { upkeepAnswer, upkeepRequest } from "../runtime/members/maintenance_requests.ts";
import { checkPlanAccess, checkUpload } from "../services/packages/upload_access.ts";
import type { packageHandlers } from "../services/packages/operations.ts";
import { serviceView } from "../services/state/views.ts";
import {
  compareBody,
  type CompareRequest,
  compareRequest,
  comparison,
} from "./deploy/compare_request.ts";
import { ejectService } from "./deploy/eject.ts";
import {
  changeFolder,
  type FolderChange,
  folderChange,
  type FolderView,
  folderView,
  listFolders,
} from "./deploy/folders.ts";
import { hideHistoryInputs, readHistory } from "./deploy/history.ts";
import {
  continueOptions,
  deleteQuery,
  type DeployAnswer,
  deployAnswer,
  deployBody,
  type DeployRequest,
  ejectAnswer,
  type EjectOptions,
  generationView,
  hostPlan,
  planView,
  releaseNote,
  restartOptions,
  type RollbackOptions,
  rollbackOptions,
  savedPlan,
  stopOptions,
} from "./deploy/requests.ts";
import { rollBackTo } from "./deploy/rollbacks.ts";
import { renderScript } from "./deploy/script.ts";
import type { Viewed } from "./impact/assessment.ts";
import type { Kernel } from "./mod.ts";
import { viewServices } from "./status/service_status.ts";
import { lacksResources, nameHolders } from "./deploy/reservation_holders.ts";

export function engineHandlers(kernel: Kernel) {
  const { deployer, isolation, store, summaries } = kernel;
  return {
    services: isolation.guardAll({
      ...bindMethods(
        deployer,
        "plan",
        "deploy",
        "delete",
        "restart",
        "stop",
        "start",
        "continueUpdate",
      ),
      list: async (namespace?: string) => viewServices(kernel, await summaries.all(namespace)),
      async script(request: DeployRequest) {
        const { hosts, problems, hasSecretInputs } = await deployer.planFresh(request);
        const error = problems.find((each) => each.severity === "error");
        if (error) throw new ProblemError(error);
        return { script: renderScript(hosts, hasSecretInputs) };
      },
      eject: (ref: ServiceRef, options: EjectOptions & RequestedBy & Viewed) =>
        ejectService(kernel, deployer, ref, options),
      compare: (ref: ServiceRef, request: CompareRequest) => compareRequest(store, ref, request),
      nameHolders: (problems: readonly Problem[], namespaces?: readonly string[]) =>
        nameHolders(kernel, problems, namespaces),
      /** Returns `undefined` if there is no such service. */
      hasPrivateValues: async (ref: ServiceRef): Promise<boolean | undefined> =>
        dnsLabel.safeParse(ref.service).success
          ? (await store.graph(ref).newest())?.spec.clout.service.metadata.has(
            "khutulun.private_values",
          )
          : undefined,
      history: (ref: ServiceRef) => readHistory(store, ref),
      rollback: (ref: ServiceRef, options: RollbackOptions & RequestedBy & Viewed) =>
        rollBackTo(kernel, deployer, ref, options),
    }),
    folders: isolation.guardAll({
      list: () => listFolders(store),
      change: (name: string, change: FolderChange) => changeFolder(store, name, change),
    }),
  };
}

const operation = operationFactory<
  ReturnType<typeof engineHandlers> & ReturnType<typeof packageHandlers>
>();

const changesService = { response: deployAnswer, hasPlans: true, failsOnErrors: true } as const;

/** A change that operators may make. The steps of its plan contain input values, so operators get only the instances. */
const operatesService = {
  ...changesService,
  hideInputs: ({ plan, ...answer }: DeployAnswer): DeployAnswer => ({
    ...answer,
    ...(plan && { plan: { ...plan, service: withoutValues(plan.service), hosts: [] } }),
  }),
} as const;

/** Cuts the old and new values off the reason for each change. */
function withoutValues(plan: ServicePlan): ServicePlan {
  const changes = plan.changes.map((each) => ({
    ...each,
    reasons: each.reasons.map((reason) => reason.split(": ")[0]),
  }));
  return { ...plan, changes };
}

function callerOf({ by, namespaces }: CallContext): RequestedBy & Viewed {
  return { by, viewer: { namespaces } };
}

async function withHolders<Answer extends { readonly problems: readonly Problem[] }>(
  { services }: ReturnType<typeof engineHandlers>,
  { namespaces }: CallContext,
  answer: Answer,
): Promise<Answer> {
  return answer.problems.some(lacksResources)
    ? { ...answer, problems: await services.nameHolders(answer.problems, namespaces) }
    : answer;
}

/** Returns a folder without the services of other namespaces. */
function visibleFolder({ name, services, files }: FolderView, call: CallContext): FolderView {
  const visible = (entries: FolderView["services"]) =>
    Object.fromEntries(
      Object.entries(entries).filter(([key]) => coversNamespace(call, key.split("/")[0])),
    );
  return { name, services: visible(services), ...(files && { files: visible(files) }) };
}

export const engineOperations = {
  services: operation({
    access: { role: "viewer", scope: "list" },
    query: namespaceQuery,
    response: z.array(serviceView),
    handle: (agent, { query }) => agent.services.list(query.namespace),
  }),
  deploy: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: deployBody.extend({
      plan: savedPlan.optional(),
      confirm: z.boolean().optional(),
      note: releaseNote.optional(),
    }),
    ...changesService,
    async handle(agent, { path, body }, call) {
      await checkUpload(agent.packages, (body.plan?.request ?? body).template, call);
      return await withHolders(
        agent,
        call,
        await agent.services.deploy({ ref: refOf(path), ...body, ...callerOf(call) }),
      );
    },
  }),
  delete: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    query: deleteQuery,
    ...changesService,
    handle: (agent, { path, query }, call) =>
      agent.services.delete(refOf(path), { ...query, ...callerOf(call) }),
  }),
  eject: operation({
    access: { role: "admin" },
    path: servicePath,
    body: z.strictObject({ confirm: z.boolean().optional(), dryRun: z.boolean().optional() }),
    response: ejectAnswer,
    failsOnErrors: true,
    handle: (agent, { path, body }, call) =>
      agent.services.eject(refOf(path), { ...body, ...callerOf(call) }),
  }),
  plan: operation({
    access: { role: "reader", scope: "namespace" },
    path: servicePath,
    body: deployBody,
    response: planView,
    hasPlans: true,
    async handle(agent, { path, body }, call) {
      await checkPlanAccess(body, "deployer", call);
      await checkUpload(agent.packages, body.template, call);
      return await withHolders(
        agent,
        call,
        await agent.services.plan({ ref: refOf(path), ...body, viewer: callerOf(call).viewer }),
      );
    },
  }),
  script: operation({
    access: { role: "reader", scope: "namespace" },
    path: servicePath,
    body: deployBody,
    response: z.strictObject({ script: z.string() }),
    async handle(agent, { path, body }, call) {
      await checkPlanAccess(body, "deployer", call);
      await checkUpload(agent.packages, body.template, call);
      return await agent.services.script({ ref: refOf(path), ...body });
    },
  }),
  compare: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    body: compareBody,
    response: comparison,
    example: { body: { template: { name: "hello" } } },
    handle: (agent, { path, body }) => agent.services.compare(refOf(path), body),
  }),
  history: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    response: z.array(generationView),
    hideInputs: (history) => history.map(hideHistoryInputs),
    handle: (agent, { path }) => agent.services.history(refOf(path)),
  }),
  rollback: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: rollbackOptions,
    ...changesService,
    handle: (agent, { path, body }, call) =>
      agent.services.rollback(refOf(path), { ...body, ...callerOf(call) }),
  }),
  continueUpdate: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: continueOptions,
    ...changesService,
    handle: (agent, { path, body }, call) =>
      agent.services.continueUpdate(refOf(path), { ...body, ...callerOf(call) }),
  }),
  restart: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: restartOptions,
    ...operatesService,
    handle: (agent, { path, body: { instances = [], ...planned } }, call) =>
      agent.services.restart(refOf(path), instances, { ...planned, ...callerOf(call) }),
  }),
  stop: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: stopOptions,
    ...operatesService,
    handle: (agent, { path, body }, call) =>
      agent.services.stop(refOf(path), { ...body, ...callerOf(call) }),
  }),
  start: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: stopOptions,
    ...operatesService,
    handle: (agent, { path, body }, call) =>
      agent.services.start(refOf(path), { ...body, ...callerOf(call) }),
  }),
  folders: operation({
    access: { role: "viewer", scope: "filtered" },
    response: z.array(folderView),
    handle: async (agent, _, call) =>
      (await agent.folders.list()).map((each) => visibleFolder(each, call))
        .filter(({ services }) => Object.keys(services).length > 0),
  }),
  changeFolder: operation({
    access: { role: "deployer", scope: "filtered" },
    path: namePath,
    body: folderChange,
    response: folderView,
    async handle(agent, { path, body }, call) {
      for (const namespace of new Set(Object.keys(body).map((key) => key.split("/")[0]))) {
        await call.require("deployer", "record the services of a folder", namespace);
      }
      return visibleFolder(await agent.folders.change(path.name, body), call);
    },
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
