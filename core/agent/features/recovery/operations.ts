/** API operations on backups of the shared state. The host that receives a request makes the backups. */

import * as z from "zod";
import { bindMethods, operationFactory } from "../../runtime/api/operation.ts";
import type { ConfiguredSchedule } from "./configured_schedule.ts";
import {
  stateBackupOutcome,
  stateBackupRequest,
  stateBackupSchedule,
  stateBackupView,
} from "./views.ts";

export function recoveryHandlers(backups: ConfiguredSchedule) {
  return { stateBackups: bindMethods(backups, "list", "create", "schedule", "unschedule") };
}

const operation = operationFactory<ReturnType<typeof recoveryHandlers>>();

export const recoveryOperations = {
  stateBackups: operation({
    access: { role: "viewer", scope: "cluster" },
    response: z.array(stateBackupView),
    handle: ({ stateBackups }) => stateBackups.list(),
  }),
  createStateBackup: operation({
    access: { role: "admin" },
    body: stateBackupRequest,
    response: stateBackupOutcome,
    handle: ({ stateBackups }, { body }) => stateBackups.create(body),
  }),
  scheduleStateBackup: operation({
    access: { role: "admin" },
    body: stateBackupSchedule,
    response: stateBackupView,
    handle: ({ stateBackups }, { body }) => stateBackups.schedule(body),
  }),
  unscheduleStateBackup: operation({
    access: { role: "admin" },
    path: z.strictObject({ host: z.string() }),
    response: z.null(),
    handle: ({ stateBackups }, { path }) => stateBackups.unschedule(path.host).then(() => null),
  }),
};
