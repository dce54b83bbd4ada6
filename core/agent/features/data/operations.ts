/** API operations on the data of services: moves, restores, exports and backups. */

import * as z from "zod";
import { ProblemError, type ServiceRef } from "../../../base/mod.ts";
import { skipDamaged } from "../../../store/mod.ts";
import { deployAnswer } from "../../engine/deploy/requests.ts";
import { bindMethods, operationFactory, refOf } from "../../runtime/api/operation.ts";
import {
  dnsLabel,
  type ServiceFilter,
  servicePath,
  serviceQuery,
  texts,
} from "../../runtime/api/schemas.ts";
import {
  backupAnswer,
  backupRequest,
  copyName,
  moveAnswer,
  moveStep,
} from "../../runtime/members/peers.ts";
import { readServices, viewEachService } from "../../services/state/read_services.ts";
import type { BackupHandler } from "./backups/backup_handler.ts";
import { viewBackups } from "./backups/backup_status.ts";
import { backupOptions, backupOutcome, backupView, restoreBackupOptions } from "./backups/views.ts";
import type { DataContext } from "./directories/data_context.ts";
import type { DataHandler } from "./moves/data_handler.ts";
import type { DataExports } from "./moves/data_exports.ts";
import type { MoveHandler } from "./moves/move_handler.ts";
import {
  dataView,
  moveOptions,
  purgeDataAnswer,
  purgeDataFilter,
  restoreDataOptions,
} from "./moves/requests.ts";
import { dataFolderOf } from "./deploy/data_folder.ts";
import { folderMount, folderMountsOf } from "./deploy/folder_mounts.ts";
import { readConfinement } from "../confinement/read_confinement.ts";

export function dataHandlers(context: DataContext, { data, moves, exports, backups }: {
  readonly data: DataHandler;
  readonly moves: MoveHandler;
  readonly exports: DataExports;
  readonly backups: BackupHandler;
}) {
  const { isolation } = context;
  return {
    services: isolation.guardAll(bindMethods(moves, "move")),
    data: {
      ...isolation.guardAll({
        ...bindMethods(data, "restore", "purge"),
        async dataFolder(ref: ServiceRef) {
          const graph = await context.store.graph(ref).newest().catch(skipDamaged);
          const isConfined = await readConfinement(context.store, ref.namespace) !== undefined;
          return {
            name: await dataFolderOf(context.store, ref, isConfined),
            ...isConfined && { isConfined },
            ...graph && { mounts: folderMountsOf(graph.spec.clout) },
          };
        },
        list: async (filter: ServiceFilter) =>
          data.list(await readServices(context, filter), filter),
      }),
      async *export(...request: Parameters<DataExports["read"]>): AsyncGenerator<Uint8Array> {
        if (isolation.problem) throw new ProblemError(isolation.problem);
        yield* exports.read(...request);
      },
    },
    backups: isolation.guardAll({
      ...bindMethods(backups, "make", "trial", "restore"),
      list: (filter: ServiceFilter) =>
        viewEachService(context, filter, (state) => viewBackups(context, state)),
    }),
  };
}

const operation = operationFactory<ReturnType<typeof dataHandlers>>();

export const dataOperations = {
  move: operation({
    access: { role: "admin" },
    path: servicePath,
    body: moveOptions,
    response: deployAnswer,
    failsOnErrors: true,
    handle: (agent, { path, body }, { by, namespaces }) =>
      agent.services.move(refOf(path), { ...body, by, viewer: { namespaces } }),
  }),
  restoreData: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: restoreDataOptions,
    response: deployAnswer,
    failsOnErrors: true,
    async handle(agent, { path, body }, call) {
      if (body.from) await call.require("admin", "restore data from a path on a host");
      return await agent.data.restore(refOf(path), { ...body, by: call.by });
    },
  }),
  exportData: operation({
    access: { role: "deployer", scope: "namespace" },
    path: z.strictObject({
      namespace: dnsLabel,
      name: dnsLabel,
      directory: z.string().min(1).max(255),
    }),
    query: z.strictObject({ running: z.stringbool().optional() }),
    response: z.never(),
  }),
  data: operation({
    access: { role: "viewer", scope: "list" },
    query: serviceQuery,
    response: z.array(dataView),
    handle: (agent, { query }) => agent.data.list(query),
  }),
  dataFolder: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    response: z.strictObject({
      name: z.string(),
      isConfined: z.boolean().optional(),
      mounts: z.array(folderMount).optional(),
    }),
    handle: (agent, { path }) => agent.data.dataFolder(refOf(path)),
  }),
  purgeData: operation({
    access: { role: "deployer", scope: "filtered" },
    body: purgeDataFilter,
    response: purgeDataAnswer,
    async handle(agent, { body }, call) {
      if (body.namespace === undefined) await call.require("admin", "purge data of all namespaces");
      return await agent.data.purge(body);
    },
  }),
  backups: operation({
    access: { role: "viewer", scope: "list" },
    query: serviceQuery,
    response: z.array(backupView),
    handle: ({ backups }, { query }) => backups.list(query),
  }),
  makeBackup: operation({
    access: { role: "operator", scope: "namespace" },
    path: servicePath,
    body: backupOptions,
    response: backupOutcome,
    async handle({ backups }, { path, body }, call) {
      if (body.newRepository) {
        await call.require("deployer", "start a new backup repository", path.namespace);
      }
      return await backups.make(refOf(path), { ...body, by: call.by });
    },
  }),
  tryBackup: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: backupOptions,
    response: backupOutcome,
    handle: ({ backups }, { path, body }) => backups.trial(refOf(path), body),
  }),
  restoreBackup: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    body: restoreBackupOptions,
    response: backupOutcome,
    handle: ({ backups }, { path, body }, { by }) => backups.restore(refOf(path), { ...body, by }),
  }),
  purgeCopies: operation({
    access: { role: "host" },
    body: z.strictObject({ copies: z.array(copyName) }),
    response: z.strictObject({ purged: texts }),
    handle: async (_, { body }, { peer }) => ({ purged: await peer().purgeData(body.copies) }),
  }),
  takeBackup: operation({
    access: { role: "host" },
    body: backupRequest,
    response: backupAnswer,
    handle: (_, { body }, { peer }) => peer().takeBackup(body),
  }),
  moveStep: operation({
    access: { role: "host" },
    body: moveStep,
    response: moveAnswer,
    handle: (_, { body }, { peer }) => peer().moveStep(body),
  }),
  copyData: operation({
    access: { role: "host" },
    path: z.strictObject({ id: z.string().min(1).max(255) }),
    response: z.never(),
  }),
};
