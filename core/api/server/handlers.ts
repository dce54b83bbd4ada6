import type { PeerUseCases, UseCases } from "../../agent/mod.ts";
import { fail, type ServiceRef } from "../../base/mod.ts";
import type { OperationsOfKind } from "../operations.ts";
import { type Caller, checkPlanned, formatCaller, localCaller, roleOf } from "./caller.ts";
import type { AnswerOf, InputOf } from "./contract.ts";
import { WithId } from "./event_stream.ts";
import type { Attach } from "./log_lines.ts";
import { readLogs } from "./read_logs.ts";
import { shownPlan, withShownPlan } from "./shown_plans.ts";

/** Who asks, and who answers agents. */
export interface Asked {
  readonly caller: Caller;
  readonly peer?: PeerUseCases;
}

/** How each operation with one answer is made of the use cases. */
export const answerHandlers: {
  readonly [Name in OperationsOfKind<"answer">]: (
    agent: UseCases,
    input: InputOf<Name>,
    asked: Asked,
  ) => Promise<AnswerOf<Name>>;
} = {
  status: async (agent, _, { caller }) => ({ ...await agent.status(), role: roleOf(caller) }),
  doctor: (agent) => agent.doctor(),
  why: (agent, { path }) => agent.why(path.name, path.namespace),
  found: (agent, { path }) => agent.found(path.name),

  services: (agent, { query }) => agent.services.list(query.namespace),
  service: (agent, { path }) => agent.services.get(refOf(path)),
  deploy: (agent, { path, body }, { caller }) =>
    withShownPlan(agent.services.deploy({ ref: refOf(path), ...body, ...askingOf(caller) })),
  delete: (agent, { path, query }, { caller }) =>
    withShownPlan(agent.services.delete(refOf(path), { ...query, ...askingOf(caller) })),
  eject: (agent, { path, body }, { caller }) =>
    agent.services.eject(refOf(path), { ...body, ...askingOf(caller) }),
  async plan(agent, { path, body }, { caller }) {
    checkPlanned(body, caller);
    return shownPlan(await agent.services.plan({ ref: refOf(path), ...body }));
  },
  script(agent, { path, body }, { caller }) {
    checkPlanned(body, caller);
    return agent.services.script({ ref: refOf(path), ...body });
  },
  options: (agent, { path }) => agent.services.options(refOf(path)),
  history: (agent, { path }) => agent.services.history(refOf(path)),
  rollback: (agent, { path, body }, { caller }) =>
    withShownPlan(agent.services.rollback(refOf(path), { ...body, ...askingOf(caller) })),
  restart: (agent, { path, body: { instances = [], ...planned } }, { caller }) =>
    withShownPlan(
      agent.services.restart(refOf(path), instances, { ...planned, ...askingOf(caller) }),
    ),
  stop: (agent, { path, body }, { caller }) =>
    withShownPlan(agent.services.stop(refOf(path), { ...body, ...askingOf(caller) })),
  start: (agent, { path, body }, { caller }) =>
    withShownPlan(agent.services.start(refOf(path), { ...body, ...askingOf(caller) })),
  move: (agent, { path, body }, { caller }) =>
    agent.services.move(refOf(path), { ...body, ...askingOf(caller) }),
  restoreData: (agent, { path, body }, { caller }) =>
    agent.data.restore(refOf(path), { ...body, ...askingOf(caller) }),
  run: (agent, { path, body }, { caller }) =>
    agent.services.run(refOf(path), { ...body, ...askingOf(caller) }),
  runs: (agent, { path }) => agent.services.runs(refOf(path)),
  runOf: (agent, { path }) => agent.services.runOf(refOf(path), path.id),
  changeRun: (agent, { path, body }, { caller }) =>
    agent.services.changeRun(refOf(path), path.id, { ...body, ...askingOf(caller) }),
  outputs: (agent, { path }) => agent.services.outputs(refOf(path)),

  folders: (agent) => agent.folders.list(),
  changeFolder: (agent, { path, body }) => agent.folders.change(path.name, body),

  data: (agent, { query }) => agent.data.list(query),
  purgeData: (agent, { body }) => agent.data.purge(body),

  backups: ({ backups }, { query }) => backups.list(query),
  makeBackup: ({ backups }, { path, body }, { caller }) =>
    backups.make(refOf(path), { ...body, ...askingOf(caller) }),
  tryBackup: ({ backups }, { path, body }) => backups.trial(refOf(path), body),
  restoreBackup: ({ backups }, { path, body }, { caller }) =>
    backups.restore(refOf(path), { ...body, ...askingOf(caller) }),

  jobs: (agent, { query }) => agent.jobs.list(query),
  jobRuns: (agent, { path }) => agent.jobs.history(refOf(path), path.job),
  runJob: (agent, { path }, { caller }) =>
    agent.jobs.run(refOf(path), path.job, formatCaller(caller)),
  cancelJob: (agent, { path }, { caller }) =>
    agent.jobs.cancel(refOf(path), path.job, formatCaller(caller)),

  instances: (agent, { query }) => agent.services.instances(query),
  connections: (agent, { query }) => agent.services.connections(query),
  hosts: (agent) => agent.hosts.list(),
  host: (agent, { path }) => agent.hosts.get(path.host),
  changeHost: async (agent, { path, body }, { caller }) => {
    const answer = await agent.hosts.change(path.host, { ...body, ...askingOf(caller) });
    return { ...answer, ...(answer.plans && { plans: answer.plans.map(shownPlan) }) };
  },
  loseHost: (agent, { path }, { caller }) => agent.hosts.lose(path.host, askingOf(caller)),
  reboot: ({ reboots }) => reboots.get(),
  beginReboot: ({ reboots }, { body }, { caller }) =>
    reboots.begin({ ...body, ...askingOf(caller) }),
  cancelReboot: ({ reboots }, _, { caller }) => reboots.cancel(askingOf(caller)),
  rehearse(agent, { body }, { caller }) {
    if (body.service) checkPlanned(body.service, caller);
    return agent.hosts.rehearse(body);
  },
  removeHost: async (agent, { path }, { caller }) => {
    await agent.hosts.remove(path.host, askingOf(caller));
    return null;
  },
  cluster: (agent) => agent.cluster(),
  metricsTargets: (agent, { query }) => agent.metricsTargets(query.of ?? "services"),
  board: async (agent, _, { caller }) => ({ ...await agent.board(), role: roleOf(caller) }),
  namespaces: (agent) => agent.namespaces(),
  events: (agent, { query }) => agent.events(filterOf(query)),
  stories: (agent, { query }) => agent.stories(filterOf(query)),

  certificates: ({ certificates }, { query }) => certificates.list(query),
  renewCertificates: ({ certificates }, { path, body }) => certificates.renew(refOf(path), body),
  certificateAuthority: ({ certificates }) => certificates.authority(),

  stateBackups: ({ stateBackups }) => stateBackups.list(),
  createStateBackup: ({ stateBackups }, { body }) => stateBackups.create(body),
  scheduleStateBackup: ({ stateBackups }, { body }) => stateBackups.schedule(body),
  unscheduleStateBackup: ({ stateBackups }, { path }) =>
    stateBackups.unschedule(path.host).then(() => null),

  receivers: ({ alerts }) => alerts.list(),
  addReceiver: ({ alerts }, { path, body }) => alerts.add({ ...path, ...body }),
  removeReceiver: ({ alerts }, { path }) => alerts.remove(path.name).then(() => null),
  testReceiver: ({ alerts }, { path }) => alerts.test(path.name).then(() => null),

  profiles: (agent, { query }) => agent.packages.profiles(query.namespace),
  types: (agent, { query }) => agent.packages.types(query),
  type: (agent, { path, query }) => agent.packages.type(path.name, query),

  packages: (agent, { path, query }) => agent.packages.list(path.kind, query.namespace),
  package: (agent, { path }) => agent.packages.get(path.kind, path.name, path.namespace),
  register: (agent, { path, body }, { caller }) =>
    agent.packages.register(path.kind, body.upload, {
      namespace: path.namespace,
      name: body.name,
      ...askingOf(caller),
    }),
  sendFile: async (agent, { path, body: { base64, ...part } }) => ({
    receivedBytes: await agent.packages.takePart({
      ...part,
      digest: path.digest,
      bytes: Uint8Array.fromBase64(base64),
    }),
  }),
  removePackage: async (agent, { path }, { caller }) => {
    await agent.packages.remove(path.kind, path.name, path.namespace, askingOf(caller));
    return null;
  },

  join: ({ trust }, { body }) => trust.join(body),
  async leave({ trust }, _input, { caller }) {
    if (caller.from !== localCaller.from) refuseFarLeave();
    await trust.leave(askingOf(caller));
    return null;
  },
  tokens: ({ trust }) => trust.tokens(),
  createToken: ({ trust }, { body }, { caller }) => trust.createToken(body, formatCaller(caller)),
  revokeToken: ({ trust }, { path }) => trust.revokeToken(path.id),
  keys: ({ trust }) => trust.keys(),
  rotateKeys: ({ trust }) => trust.rotateKeys(),
  rotateAuthority: ({ trust }) => trust.rotateAuthority(),
  createContext: ({ trust }, { body }) => trust.createContext(body),
  revokeContext: ({ trust }, { path }) => trust.revokeContext(path.name),
  secrets: ({ trust }, { query }) => trust.secrets(query.namespace),
  setSecret: ({ trust }, { path, body }, { caller }) =>
    trust.setSecret(path, body, formatCaller(caller)),
  revealSecret: ({ trust }, { path }) => trust.revealSecret(path),
  async removeSecret({ trust }, { path }) {
    await trust.removeSecret(path);
    return null;
  },
  audit: ({ trust }, { query }) => trust.audited(query.limit ?? 100),

  hostPlan: (_, { body }, { peer }) => peerOf(peer).hostPlan(body),
  purgeCopies: async (_, { body }, { peer }) => ({
    purged: [...await peerOf(peer).purgeData(body.copies)],
  }),
  takeBackup: (_, { body }, { peer }) => peerOf(peer).takeBackup(body),
  moveStep: (_, { body }, { peer }) => peerOf(peer).moveStep(body),
  owned: async (_, { query }, { peer }) =>
    (await peerOf(peer).owned(query)).map((each) => ({ ...each, owned: [...each.owned] })),
  memoryUsed: async (_, _input, { peer }) => [...await peerOf(peer).memoryUsed()],
  upkeep: (_, { body }, { peer }) => peerOf(peer).upkeep(body),
  ring: async (_, _input, { peer }) => ({ ring: await peerOf(peer).ring() }),
  offerRing: async (_, { body }, { peer }) => ({ ring: await peerOf(peer).offerRing(body.ring) }),
};

/** How each stream of events is made of the use cases. */
export const eventHandlers: {
  readonly [Name in OperationsOfKind<"events">]: (
    agent: UseCases,
    input: InputOf<Name>,
    signal: AbortSignal,
    attach: Attach,
  ) => AsyncIterable<AnswerOf<Name> | WithId<AnswerOf<Name>>>;
} = {
  follow: (agent, { path, query }, signal) =>
    agent.services.follow(refOf(path), query.generation, signal),
  followRun: (agent, { path }, signal) => agent.services.followRun(refOf(path), path.id, signal),
  async *watchEvents(agent, { query }, signal) {
    for await (const event of agent.watchEvents(filterOf(query), signal)) {
      yield new WithId(event.id, event);
    }
  },
  logs: (agent, { path, query }, signal, attach) =>
    readLogs(agent, refOf(path), query, attach, signal),
};

/** A context reaches whichever host answers first: it would take out one that nobody has named. */
function refuseFarLeave(): never {
  fail("TRUST_ROLE_REFUSED", {
    what: "Cannot leave the cluster through a remote context",
    why: "The request does not name a host",
    fix:
      "Run the command on the host that leaves. If its agent has stopped: khutulun host remove HOST",
  });
}

/** Answers what agents ask of each other, where somebody does. */
export function peerOf(peer: PeerUseCases | undefined): PeerUseCases {
  return peer ??
    fail("API_NOT_FOUND", { what: "This agent does not answer requests of other agents" });
}

export function askingOf(caller: Caller): { readonly by: string } {
  return { by: formatCaller(caller) };
}

export function refOf(path: { namespace: string; name: string }): ServiceRef {
  return { namespace: path.namespace, service: path.name };
}

/** Returns a query with its service as one thing. */
function filterOf<Query extends { readonly namespace?: string; readonly service?: string }>(
  query: Query,
) {
  const { namespace, service, ...rest } = query;
  return namespace !== undefined && service !== undefined
    ? { ...rest, ref: { namespace, service } }
    : { ...rest, namespace };
}
