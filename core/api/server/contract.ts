import { z } from "zod";
import type { OperationName } from "../operations.ts";
import { charactersMax } from "../terminal.ts";
import * as board from "./board_schemas.ts";
import * as changes from "./change_schemas.ts";
import * as data from "./data_schemas.ts";
import * as hosts from "./host_schemas.ts";
import * as jobs from "./job_schemas.ts";
import * as packages from "./package_schemas.ts";
import * as plans from "./plan_schemas.ts";
import * as rehearsals from "./rehearsal_schemas.ts";
import * as runs from "./run_schemas.ts";
import * as schemas from "./schemas.ts";
import * as services from "./service_schemas.ts";
import * as trust from "./trust_schemas.ts";
import { typeDetail, typeSummary } from "./type_schemas.ts";
import * as upkeep from "./upkeep_schemas.ts";
import { typeKinds } from "../views.ts";

/** The forms of one operation. What is absent, the operation does not take. */
export interface OperationSchemas {
  readonly path?: z.ZodType;
  readonly query?: z.ZodType;
  readonly body?: z.ZodType;
  /** What is answered, or what each event holds. */
  readonly answer: z.ZodType;
}

const label = schemas.dnsLabel;
const serviceAddress = z.strictObject({ namespace: label, name: label });
const jobAddress = z.strictObject({
  namespace: label,
  name: label,
  job: z.string().min(1).max(255),
});
const runAddress = serviceAddress.extend({ id: z.string().min(1).max(64) });
const named = z.strictObject({ name: label });
const hostAddress = z.strictObject({ host: label });
const packageAddress = z.strictObject({
  kind: packages.packageKind,
  namespace: label,
  name: z.string(),
});
const scope = z.strictObject({ namespace: label.optional(), service: label.optional() });

const typeFilter = z.strictObject({
  namespace: label.optional(),
  kind: z.enum(typeKinds).optional(),
});

const eventQuery = z.strictObject({
  namespace: label.optional(),
  service: label.optional(),
  item: z.string().optional(),
  limit: z.coerce.number().int().min(0).max(10_000).optional(),
  after: z.string().optional(),
});

/** Rows or columns: with both, a command gets a terminal of that size. */
const characters = z.coerce.number().int().min(1).max(charactersMax);

const backupWork = {
  path: serviceAddress,
  body: upkeep.backupOptions,
  answer: upkeep.backupOutcome,
};

/** The forms of every operation: the server checks by them, the client is typed by them, the OpenAPI document says them. */
export const contract = {
  status: { answer: hosts.agentStatus },
  doctor: { answer: z.array(hosts.doctorFinding) },
  why: {
    path: z.strictObject({ namespace: label, name: z.string() }),
    answer: services.explanation,
  },
  found: { path: z.strictObject({ name: z.string().max(255) }), answer: services.foundService },

  services: {
    query: z.strictObject({ namespace: label.optional() }),
    answer: z.array(services.serviceView),
  },
  service: { path: serviceAddress, answer: services.serviceDetail },
  deploy: {
    path: serviceAddress,
    body: plans.deployBody.extend({
      plan: plans.savedPlan.optional(),
      confirm: z.boolean().optional(),
    }),
    answer: plans.deployAnswer,
  },
  delete: {
    path: serviceAddress,
    query: changes.deleteQuery,
    answer: plans.deployAnswer,
  },
  eject: {
    path: serviceAddress,
    body: z.strictObject({ confirm: z.boolean().optional(), dryRun: z.boolean().optional() }),
    answer: plans.ejectAnswer,
  },
  plan: { path: serviceAddress, body: plans.deployBody, answer: plans.planView },
  script: {
    path: serviceAddress,
    body: plans.deployBody,
    answer: z.strictObject({ script: z.string() }),
  },
  options: { path: serviceAddress, answer: changes.serviceOptions },
  history: { path: serviceAddress, answer: z.array(services.generationView) },
  rollback: {
    path: serviceAddress,
    body: changes.rollbackOptions,
    answer: plans.deployAnswer,
  },
  restart: {
    path: serviceAddress,
    body: changes.restartOptions,
    answer: plans.deployAnswer,
  },
  stop: { path: serviceAddress, body: changes.stopOptions, answer: plans.deployAnswer },
  start: { path: serviceAddress, body: changes.stopOptions, answer: plans.deployAnswer },
  move: { path: serviceAddress, body: data.moveOptions, answer: plans.deployAnswer },
  restoreData: {
    path: serviceAddress,
    body: data.restoreDataOptions,
    answer: plans.deployAnswer,
  },
  exportData: {
    path: z.strictObject({ namespace: label, name: label, directory: z.string().min(1).max(255) }),
    query: z.strictObject({ running: z.stringbool().optional() }),
    answer: z.never(),
  },
  run: { path: serviceAddress, body: runs.runRequest, answer: runs.runView },
  runs: { path: serviceAddress, answer: z.array(runs.runView) },
  runOf: { path: runAddress, answer: runs.runView },
  changeRun: { path: runAddress, body: runs.runChange, answer: runs.runView },
  followRun: { path: runAddress, answer: services.progress },
  outputs: { path: serviceAddress, answer: services.outputs },
  follow: {
    path: serviceAddress,
    query: z.strictObject({ generation: z.coerce.number().int().min(0) }),
    answer: services.progress,
  },
  logs: {
    path: serviceAddress,
    query: z.strictObject({
      instance: z.string().optional(),
      lines: z.coerce.number().int().min(0).max(100_000).optional(),
      since: z.iso.datetime({ offset: true }).optional(),
      follow: z.stringbool().optional(),
      run: z.coerce.number().int().min(1).optional(),
      here: z.stringbool().optional(),
      after: z.string().max(16_384).optional(),
    }),
    answer: services.logLine,
  },
  exec: {
    path: serviceAddress,
    query: z.strictObject({
      instance: z.string(),
      argv: changes.many,
      here: z.stringbool().optional(),
      rows: characters.optional(),
      columns: characters.optional(),
      term: z.string().regex(/^[\w+.-]{1,64}$/, "is not the name of a terminal").optional(),
    }),
    answer: z.never(),
  },

  folders: { answer: z.array(upkeep.folderView) },
  changeFolder: { path: named, body: upkeep.folderChange, answer: upkeep.folderView },

  data: { query: scope, answer: z.array(data.dataView) },
  purgeData: { body: data.purgeDataFilter, answer: data.purgeDataAnswer },

  backups: { query: scope, answer: z.array(upkeep.backupView) },
  makeBackup: backupWork,
  tryBackup: backupWork,
  restoreBackup: backupWork,

  jobs: { query: scope, answer: z.array(jobs.jobView) },
  jobRuns: { path: jobAddress, answer: z.array(jobs.jobRunView) },
  runJob: { path: jobAddress, answer: jobs.jobAnswer },
  cancelJob: { path: jobAddress, answer: jobs.jobRunView },

  instances: { query: scope, answer: z.array(services.instanceView) },
  connections: { query: scope, answer: z.array(services.connectionView) },
  hosts: { answer: z.array(hosts.hostView) },
  host: { path: hostAddress, answer: hosts.hostDetail },
  changeHost: { path: hostAddress, body: hosts.hostChange, answer: hosts.hostAnswer },
  loseHost: { path: hostAddress, answer: hosts.hostAnswer },
  removeHost: { path: hostAddress, answer: z.null() },
  reboot: { answer: upkeep.rebootView },
  beginReboot: { body: upkeep.rebootRequest, answer: upkeep.rebootView },
  cancelReboot: { answer: upkeep.rebootView },
  rehearse: { body: rehearsals.rehearsalRequest, answer: rehearsals.rehearsalView },
  cluster: { answer: hosts.clusterStatus },
  board: { answer: board.boardView },
  metrics: {
    query: z.strictObject({ services: z.stringbool().optional() }),
    answer: z.string(),
  },
  metricsTargets: {
    query: z.strictObject({ of: z.enum(["services", "agents"]).optional() }),
    answer: z.array(hosts.metricsTargets),
  },
  namespaces: { answer: z.array(hosts.namespaceView) },
  events: { query: eventQuery, answer: z.array(services.stateEvent) },
  watchEvents: { query: eventQuery, answer: services.stateEvent },
  stories: {
    query: scope.extend({
      host: label.optional(),
      after: z.iso.datetime({ offset: true }).optional(),
      limit: z.coerce.number().int().min(0).max(1_000).optional(),
    }),
    answer: z.array(services.story),
  },

  certificates: { query: scope, answer: z.array(upkeep.certificateView) },
  renewCertificates: {
    path: serviceAddress,
    body: z.strictObject({ node: z.string().min(1).max(255).optional() }),
    answer: z.array(upkeep.certificateView),
  },
  certificateAuthority: { answer: z.strictObject({ certificate: z.string() }) },

  stateBackups: { answer: z.array(upkeep.stateBackupView) },
  createStateBackup: { body: upkeep.stateBackupRequest, answer: upkeep.stateBackupOutcome },
  scheduleStateBackup: { body: upkeep.stateBackupSchedule, answer: upkeep.stateBackupView },
  unscheduleStateBackup: { path: z.strictObject({ host: z.string() }), answer: z.null() },

  receivers: { answer: z.array(upkeep.receiverView) },
  addReceiver: { path: named, body: upkeep.receiver, answer: upkeep.receiverView },
  removeReceiver: { path: named, answer: z.null() },
  testReceiver: { path: named, answer: z.null() },

  profiles: {
    query: z.strictObject({ namespace: label.optional() }),
    answer: z.array(packages.registeredProfile),
  },
  types: { query: typeFilter, answer: z.array(typeSummary) },
  type: { path: z.strictObject({ name: z.string() }), query: typeFilter, answer: typeDetail },

  packages: {
    path: z.strictObject({ kind: packages.packageKind }),
    query: z.strictObject({ namespace: label.optional() }),
    answer: z.array(packages.packageView),
  },
  package: { path: packageAddress, answer: packages.packageDetail },
  register: {
    path: z.strictObject({ kind: packages.packageKind, namespace: label }),
    body: z.strictObject({ upload: packages.upload, name: z.string().optional() }),
    answer: packages.registerAnswer,
  },
  sendFile: {
    path: z.strictObject({ digest: packages.fileDigest }),
    body: packages.filePart,
    answer: z.strictObject({ receivedBytes: z.number() }),
  },
  removePackage: { path: packageAddress, answer: z.null() },

  join: { body: trust.joinRequest, answer: trust.joinAnswer },
  leave: { answer: z.null() },
  tokens: { answer: z.array(trust.tokenView) },
  createToken: { body: trust.tokenOptions, answer: trust.tokenAnswer },
  revokeToken: { path: z.strictObject({ id: z.string().max(64) }), answer: trust.tokenView },
  keys: { answer: trust.keysView },
  rotateKeys: { answer: trust.keysView },
  rotateAuthority: { answer: z.strictObject({ fingerprint: z.string(), until: z.string() }) },
  createContext: { body: trust.contextRequest, answer: trust.contextAnswer },
  revokeContext: {
    path: z.strictObject({ name: z.string().min(1).max(255) }),
    answer: trust.keysView,
  },
  secrets: {
    query: z.strictObject({ namespace: label.optional() }),
    answer: z.array(trust.secretView),
  },
  setSecret: { path: serviceAddress, body: trust.secretRequest, answer: trust.secretView },
  revealSecret: { path: serviceAddress, answer: z.strictObject({ base64: z.string() }) },
  removeSecret: { path: serviceAddress, answer: z.null() },
  audit: {
    query: z.strictObject({ limit: z.coerce.number().int().min(0).max(10_000).optional() }),
    answer: z.array(trust.auditEntry),
  },

  hostPlan: { body: plans.hostPlanRequest, answer: plans.hostPlan },
  purgeCopies: {
    body: z.strictObject({ copies: z.array(data.copyName) }),
    answer: z.strictObject({ purged: schemas.texts }),
  },
  takeBackup: { body: data.backupRequest, answer: data.backupAnswer },
  moveStep: {
    body: data.moveStep,
    answer: z.strictObject({
      isStopped: z.boolean(),
      hold: z.string().optional(),
      generation: z.number().optional(),
    }),
  },
  copyData: {
    path: z.strictObject({ id: z.string().min(1).max(255) }),
    answer: z.never(),
  },
  owned: { query: scope, answer: hosts.ownedThere },
  memoryUsed: { answer: rehearsals.usedMemory },
  upkeep: { body: upkeep.upkeepRequest, answer: upkeep.upkeepAnswer },
  ring: { answer: z.strictObject({ ring: z.string() }) },
  offerRing: {
    body: z.strictObject({ ring: z.string().max(4_096) }),
    answer: z.strictObject({ ring: z.string() }),
  },
} satisfies { [Name in OperationName]: OperationSchemas };

type Part<Name extends OperationName, Key extends string> = typeof contract[Name] extends
  Record<Key, infer Schema extends z.ZodType> ? { readonly [K in Key]: z.output<Schema> }
  : unknown;

/** What an operation takes. */
export type InputOf<Name extends OperationName> =
  & Part<Name, "path">
  & Part<Name, "query">
  & Part<Name, "body">;

/** What an operation answers, or what each of its events holds. */
export type AnswerOf<Name extends OperationName> = z.output<typeof contract[Name]["answer"]>;
