/** A fake agent for the tests of `api/` and `cli/`. It returns canned responses and records every call. */
import type { Connection } from "../../core/api/mod.ts";
import { ApiServer, type ApiServerOptions, type Caller } from "../../core/api/server/mod.ts";
import type {
  ApiHandlers,
  AuditEntry,
  DataView,
  DeployAnswer,
  JobView,
  KeysView,
  PlannedChange,
  RehearsalView,
  RunView,
  TokenView,
  TypeDetail,
} from "../../core/agent/mod.ts";
import { fail, problem } from "../../core/base/mod.ts";
import type { AttachedProcess, Logger } from "../../core/ports/mod.ts";

const ref = { namespace: "default", service: "hello" };
const at = "2026-01-02T03:04:05.000Z";

/** A host plan with one step of each kind. */
export const plan: Awaited<ReturnType<ApiHandlers["services"]["plan"]>> = {
  service: {
    ref,
    baseGeneration: 0,
    instances: [{
      id: "web-0",
      vertex: "web",
      index: 0,
      host: "alpha",
      epoch: 1,
      want: "running",
      revision: 1,
      plugin: "process",
      pluginDigest: "sha256:00",
      claims: [{ kind: "tcp", key: "20000", name: "port" }],
    }],
    changes: [
      { id: "port-0", change: "unchanged", host: "alpha", reasons: [] },
      { id: "web-0", change: "create", host: "alpha", reasons: ["it is new"] },
    ],
    problems: [],
  },
  hosts: [{
    host: "alpha",
    ref,
    steps: [
      {
        key: "write:web",
        item: "web-0",
        why: "write the unit of web-0",
        needs: [],
        owns: ["file:/units/web.service"],
        timeoutMs: 1_000,
        do: { write: { path: "/units/web.service", mode: "0644", text: "[Service]\nA=b\n" } },
      },
      {
        key: "start:web",
        item: "web-0",
        why: "start web-0",
        needs: ["write:web"],
        owns: [],
        gate: "start",
        timeoutMs: 1_000,
        do: { exec: { argv: ["systemctl", "start", "web one.service"], env: { A: "b c" } } },
      },
    ],
    waits: [{ item: "web-0", gate: "start", for: ["db-0"] }],
    later: [{ item: "client-0", why: "waits for the address of web-0" }],
    problems: [],
  }],
  problems: [],
  saved: { ref, baseGeneration: 0, request: { ref }, digest: "sha256:aa" },
};

/** The predicted effect on two services if the host alpha is lost. */
export const rehearsal: RehearsalView = {
  instances: [
    {
      ref,
      instance: "web-0",
      from: "alpha",
      to: ["charlie", "bravo"],
      fate: "moves",
      awayMs: 12_000,
      why: "10s until the host failure is detected, 2s to start, as last time",
    },
    {
      ref: { namespace: "default", service: "build" },
      instance: "web-0",
      from: "alpha",
      to: [],
      fate: "waits",
      why: "It has 1.5 of the 2 required processors",
    },
  ],
  hosts: [
    {
      name: "alpha",
      change: "lost",
      capacity: { cpus: 4, memoryBytes: 2 ** 33 },
      before: { cpus: 3, memoryBytes: 2 ** 30 },
    },
    { name: "bravo", capacity: { cpus: 4 }, before: { cpus: 2.5 }, after: { cpus: 3 } },
  ],
  shortages: [
    { ref: { namespace: "default", service: "build" }, host: "bravo", cpus: 0.5, memoryBytes: 0 },
  ],
  problems: [],
};

/** A directory that web-0 uses. */
export const usedData: DataView = {
  ref,
  directory: "data-0",
  host: "alpha",
  path: "/srv/hello",
  state: "used",
  usedBy: ["web-0"],
};

/** A nightly job. */
export const backupJob: JobView = {
  ref,
  job: "backup-0",
  host: "alpha",
  schedule: "*-*-* 03:15",
  next: "2026-01-03T03:15:00.000Z",
  last: {
    number: 17,
    due: "2026-01-02T03:15:00.000Z",
    begun: "2026-01-02T03:15:00.400Z",
    ended: "2026-01-02T03:17:00.400Z",
    host: "alpha",
    result: "succeeded",
    exit: 0,
    by: "schedule",
    request: "7f3c",
  },
};

/** An earlier copy of the `usedData` directory, set aside on another host. */
export const asideData: DataView = {
  ref,
  directory: "data-0",
  host: "beta",
  path: "/srv/hello.aside-7f3c",
  state: "aside",
  usedBy: [],
  copy: "7f3c",
  at,
  ageHours: 200,
  until: "2026-02-01",
  sizeBytes: 1_234_000_000,
};

/** A completed run of an operation. */
export const run: RunView = {
  id: "0a1b2c3d",
  ref,
  name: "admin.backup",
  state: "done",
  at,
  by: "root",
  inputs: { TO: "/srv" },
  tasks: [{
    id: "admin.backup/web-0",
    instance: "web-0",
    host: "alpha",
    what: "admin.backup",
    state: "done",
    at,
    tookMs: 1_200,
    outputs: { size: "12" },
  }],
};

/** A node type, as `packages.type` returns it. */
export const processType: TypeDetail = {
  kind: "node",
  name: "Process",
  profile: "org.khutulun:1.0",
  description: "A bare process on a host: a unit of its own. It is not a container.",
  derivedFrom: "org.khutulun:1.0::Root",
  ancestors: ["org.khutulun:1.0::Root"],
  properties: [
    {
      name: "command",
      type: "list of string",
      description: "What to run, word by word.",
      required: true,
      constraints: ["length at least 1"],
    },
    { name: "restart", type: "string", required: false, default: "always", constraints: [] },
  ],
  attributes: [{ name: "pid", type: "integer", constraints: [] }],
  capabilities: [{ name: "feature", type: "Feature" }],
  requirements: [
    { name: "port", node: "Port", capability: "Reservable", relationship: "Reserves", min: 0 },
  ],
  interfaces: [{ name: "life", type: "Life", operations: [{ name: "start" }] }],
  constraints: [],
  example: "service_template: {}\n",
};

/** Returns the response to a service change. The response to a dry run includes the plan. */
function changeTo(generation: number, { dryRun = false }: PlannedChange = {}): DeployAnswer {
  return { generation, changed: !dryRun, ...(dryRun && { plan }), problems: [] };
}

/** Handler overrides for the fake agent: a top-level handler, or some handlers of a group such as `services`. */
export type FakeAnswers = {
  readonly [Name in keyof ApiHandlers]?: ApiHandlers[Name] extends (...args: never) => unknown
    ? ApiHandlers[Name]
    : Partial<ApiHandlers[Name]>;
};

export const round = {
  ...{ id: "7f3c", at: "2026-01-02T03:04:05.000Z", by: "root", waitMs: 60_000, unwell: [] },
  hosts: [{ host: "alpha", stage: "done", note: "rebooted" }],
  state: "done",
} as const;

const unconfined = {
  stage: "unconfined",
  backupPlaces: [],
  certificateNames: [],
  problems: [],
} as const;

/** Creates a fake agent. `calls` records each call in order: its name (`services.deploy`), then its arguments. */
export function fakeAgent(
  overrides: FakeAnswers = {},
): ApiHandlers & { readonly calls: unknown[][] } {
  const calls: unknown[][] = [];
  const service = {
    ref,
    template: "hello@sha256:1234567890ab",
    generation: 2,
    phase: "ready" as const,
    ready: 1,
    wanted: 1,
    changed: at,
  };
  const instance = {
    ref,
    id: "web-0",
    type: "Process",
    host: "alpha",
    want: "running",
    phase: "ready" as const,
    state: "ready" as const,
    since: at,
    plugin: "process",
    claims: ["tcp/20000"],
    owned: ["unit:khutulun.hello.web-0.service"],
    attributes: { pid: 42 },
  };
  const event = {
    id: "b-1",
    at,
    host: "alpha",
    namespace: "default",
    service: "hello",
    item: "web-0",
    type: "ready",
    message: "web-0 is ready",
  };
  const host: Awaited<ReturnType<ApiHandlers["hosts"]["list"]>>[number] = {
    id: "h1",
    name: "alpha",
    gossip: "",
    api: "",
    address: "127.0.0.1",
    mode: "user",
    systemd: "none",
    version: "0.1.0",
    formats: [1],
    boot: "b",
    facts: {},
    liveness: "alive",
    instances: 1,
    claims: [{ claim: "tcp/20000", holder: "hello/web-0" }],
    labels: { zone: "a" },
    cordoned: false,
    drained: false,
    load: { cpu: 0.07, memory: 0.31, disk: 0.625, at },
  };
  const answers = {
    status: () =>
      Promise.resolve({
        version: "0.1.0",
        host: "alpha",
        cluster: { id: "c1", name: "test", mode: "user" },
        state: "/state",
        systemd: "none",
        plugins: [],
      }),
    found: () =>
      Promise.resolve({
        host: "alpha",
        unit: "nginx.service",
        package: "nginx",
        pid: 87,
        since: at,
        ports: ["tcp/80"],
      }),
    services: {
      plan: () => Promise.resolve(plan),
      deploy: () => Promise.resolve({ generation: 2, changed: true, plan, problems: [] }),
      delete: (_ref, planned) => Promise.resolve(changeTo(3, planned)),
      eject: () =>
        Promise.resolve({
          generation: 3,
          changed: true,
          problems: [],
          left: [{
            host: "alpha",
            isAway: false,
            units: ["khutulun.hello.web-0.service"],
            paths: ["/srv/hello"],
            ports: ["tcp/8080"],
          }],
        }),
      forward: (_, { instance }) => Promise.resolve({ instance, argv: [], env: {} }),
      hasPrivateValues: () => Promise.resolve(false),
      nameHolders: (problems) => Promise.resolve([...problems]),
      history: () =>
        Promise.resolve([
          {
            generation: 1,
            at,
            by: "root",
            template: { name: "hello", digest: "sha256:0123456789abcdef" },
            inputs: { greeting: "hi" },
            changes: [],
            isCurrent: false,
          },
          {
            generation: 2,
            at,
            by: "root",
            template: { name: "hello", digest: "sha256:0123456789abcdef" },
            inputs: { greeting: "hello" },
            changes: ['input greeting: "hi" → "hello"'],
            isCurrent: true,
          },
        ]),
      rollback: (_ref, { to = 1, dryRun = false }) =>
        Promise.resolve({ generation: 3, changed: !dryRun, request: to, plan, problems: [] }),
      restart: (_ref, _instances, planned) => Promise.resolve(changeTo(3, planned)),
      continueUpdate: (_ref, planned) => Promise.resolve(changeTo(3, planned)),
      stop: (_ref, planned) => Promise.resolve(changeTo(3, planned)),
      start: (_ref, planned) => Promise.resolve(changeTo(4, planned)),
      move: () => Promise.resolve({ generation: 3, changed: true, problems: [] }),
      run: (_ref, { dryRun = false }) =>
        Promise.resolve(dryRun ? { ...run, id: "", state: "planned" } : run),
      runs: () => Promise.resolve([run]),
      runOf: () => Promise.resolve(run),
      changeRun: (_ref, _id, { cancel }) =>
        Promise.resolve(cancel ? { ...run, state: "cancelled" } : run),
      async *followRun() {
        yield {
          at,
          kind: "step",
          item: "web-0",
          message: "web-0: admin.backup",
          done: 1,
          total: 1,
        };
        yield { at, kind: "settled", message: '"admin.backup" is done', done: 1, total: 1 };
      },
      async *follow() {
        yield { at, kind: "step", item: "web-0", message: "start web-0", done: 1, total: 2 };
        yield { at, kind: "settled", message: "every instance is ready", done: 2, total: 2 };
      },
      compare: () => Promise.resolve({ differences: [], uncompared: [] }),
      script: () => Promise.resolve({ script: "#!/bin/sh\ntrue\n" }),
      list: () => Promise.resolve([service]),
      get: () =>
        Promise.resolve({
          ...service,
          inputs: {},
          outputs: { url: "http://127.0.0.1:20000/" },
          instances: [instance],
          connections: [],
          history: [{ generation: 2, at, by: "root" }],
          problems: [],
        }),
      options: () =>
        Promise.resolve({
          inputs: [
            {
              name: "greeting",
              type: "string",
              description: "What the page says",
              required: false,
              default: "Hello",
              constraints: ["one of Hello, Good morning"],
              allowed: ["Hello", "Good morning"],
              value: "Good morning",
            },
            { name: "owner", type: "string", required: true, constraints: [], value: "jane" },
          ],
          scalable: [
            { node: "client", count: 1, why: 'Policy "all" requires one instance on each host' },
            { node: "web", count: 3, min: 2 },
          ],
        }),
      outputs: (which) =>
        which.service === "hello"
          ? Promise.resolve({ url: "http://127.0.0.1:20000/", ports: [1, 2] })
          : fail("API_NOT_FOUND", { what: `There is no service "${which.service}"` }),
      instances: () => Promise.resolve([instance]),
      connections: () =>
        Promise.resolve([{
          ref,
          id: "client-0.server.0",
          type: "Connection",
          source: "client-0",
          target: "web-0",
          phase: "ready",
          attributes: { port: 20_000 },
        }]),
      logs: () => Promise.resolve([{ instance: "web-0", argv: ["log"], env: {} }]),
      exec: (_ref, instance, argv) => Promise.resolve({ instance, argv, env: {} }),
    },
    data: {
      dataFolder: ({ service }) => Promise.resolve({ name: service }),
      list: () => Promise.resolve([usedData, asideData]),
      restore: () => Promise.resolve({ generation: 3, changed: true, problems: [] }),
      async *export(_ref, { report: tell }) {
        tell("Stopping web-0");
        yield new TextEncoder().encode("an archive");
      },
      purge: () => Promise.resolve({ purged: [asideData], problems: [] }),
    },
    jobs: {
      list: () => Promise.resolve([backupJob]),
      history: () => Promise.resolve([backupJob.last!]),
      run: (_ref, job) => Promise.resolve({ job, host: "alpha", request: "7f3c" }),
      cancel: () => Promise.resolve({ ...backupJob.last!, result: "running" }),
    },
    packages: {
      takePart: ({ offset, bytes }) => Promise.resolve(offset + bytes.length),
      checkSent: () => Promise.resolve(),
      missingChunks: (_namespace, digests) => Promise.resolve([...digests]),
      checkBuilds: () => Promise.resolve([]),
      putChunks: () => Promise.resolve(),
      register: (kind, _upload, where) =>
        Promise.resolve({
          package: {
            namespace: where.namespace,
            kind,
            name: where.name ?? "found",
            digest: "sha256:ab",
          },
          changed: true,
          problems: [],
        }),
      list: (kind) =>
        Promise.resolve([{
          namespace: "common",
          kind,
          name: "one",
          digest: "sha256:0123456789abcdef",
          registered: at,
          usedBy: [],
        }]),
      get: (kind, name, namespace) =>
        Promise.resolve({
          namespace,
          kind,
          name,
          digest: "sha256:0123456789abcdef",
          registered: at,
          usedBy: ["hello"],
          files: [{ path: "a.yaml", sizeBytes: 3 }],
          facts: {},
        }),
      remove: () => Promise.resolve(),
      profiles: () => Promise.resolve([]),
      types: () => {
        const { kind, name, profile, description, derivedFrom } = processType;
        return Promise.resolve([{ kind, name, profile, description, derivedFrom }]);
      },
      type: () => Promise.resolve(processType),
    },
    why: () =>
      Promise.resolve({ subject: "web-0", phase: "ready", lines: ["it runs"], events: [event] }),
    hosts: {
      list: () => Promise.resolve([host]),
      get: () => Promise.resolve({ ...host, placed: [instance] }),
      change: (_host, { drained = false, cordoned = drained, dryRun = false }) =>
        Promise.resolve({
          changed: !dryRun,
          host: dryRun ? host : { ...host, drained, cordoned },
          services: drained ? [{ ref, generation: 3, changed: !dryRun, problems: [] }] : [],
          ...(dryRun && { plans: drained ? [plan] : [] }),
        }),
      lose: () =>
        Promise.resolve({
          changed: true,
          host: { ...host, cordoned: true, lost: true },
          services: [{ ref, generation: 3, changed: true, problems: [] }],
        }),
      remove: () => Promise.resolve(),
      rehearse: () => Promise.resolve({ ...rehearsal, instances: [], shortages: [] }),
    },
    cluster: () =>
      Promise.resolve({
        id: "c1",
        name: "test",
        mode: "user",
        created: at,
        phase: "ready",
        hosts: [host],
        services: [service],
        notes: [],
        causes: [],
        remarks: [],
      }),
    board: () =>
      Promise.resolve({
        cluster: { id: "c1", name: "test", mode: "user" },
        agent: { host: "alpha", version: "0.1.0" },
        at,
        ready: 1,
        wanted: 1,
        hosts: [{ name: "alpha", address: "127.0.0.1" }],
        services: [{ name: "hello", ready: { web: [0] } }],
        causes: [],
      }),
    metrics: () =>
      Promise.resolve([{
        name: "khutulun_isolated",
        kind: "gauge",
        help: "1 while the shared state does not answer",
        samples: [{ value: 0 }],
      }]),
    metricsTargets: () =>
      Promise.resolve([{ targets: ["127.0.0.1:20000"], labels: { service: "hello" } }]),
    namespaces: () =>
      Promise.resolve([{ name: "default", services: 1, templates: 0, profiles: 0, plugins: 0 }]),
    events: () => Promise.resolve([event]),
    stories: () =>
      Promise.resolve([{
        id: "1",
        at,
        state: "ready",
        title: "hello was deployed",
        more: [],
        ref,
      }]),
    async *watchEvents(_filter, signal) {
      yield event;
      await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
      calls.push(["watchEvents ended"]);
    },
    doctor: () => Promise.resolve([{ check: "state", status: "ok", message: "links are atomic" }]),
    folders: {
      list: () => Promise.resolve([{ name: "home", services: { "default/hello": at } }]),
      change: (name) => Promise.resolve({ name, services: {} }),
    },
    usage: () => Promise.resolve({ instances: [], problems: [] }),
    confinement: {
      show: (namespace) => Promise.resolve({ ...unconfined, namespace }),
      confine: (namespace) => Promise.resolve({ ...unconfined, namespace, stage: "confined" }),
      unconfine: (namespace) => Promise.resolve({ ...unconfined, namespace }),
      isConfined: () => Promise.resolve(false),
    },
    stateMove: {
      get: () => Promise.resolve({ state: "/state", waiting: [] }),
      begin: (to) =>
        Promise.resolve({ state: "/state", waiting: [], move: { to, phase: "copying" } }),
    },
    stateBackups: {
      list: () =>
        Promise.resolve([{ host: "alpha", to: "/var/backups", schedule: "hourly", keep: 48 }]),
      create: ({ to }) => Promise.resolve({ host: "alpha", path: `${to}/home.alpha.tar` }),
      schedule: (schedule) => Promise.resolve({ host: "alpha", ...schedule }),
      unschedule: () => Promise.resolve(),
    },
    alerts: {
      list: () => Promise.resolve([{ name: "ops", mail: ["ops@example.org"], waiting: 0 }]),
      add: (receiver) => Promise.resolve({ ...receiver, waiting: 0 }),
      remove: () => Promise.resolve(),
      test: () => Promise.resolve(),
    },
    backups: {
      list: () => Promise.resolve([]),
      make: () => Promise.resolve({ results: [] }),
      trial: () => Promise.resolve({ results: [] }),
      restore: () => Promise.resolve({ underway: true, results: [] }),
    },
    reboots: {
      begin: () => Promise.resolve(round),
      get: () => Promise.resolve(round),
      cancel: () => Promise.resolve({ ...round, state: "canceled" }),
    },
    certificates: {
      list: () => Promise.resolve([{ ref, node: "tls", names: ["example.org"], state: "waiting" }]),
      renew: () => Promise.resolve([{ ref, node: "tls", names: ["example.org"], state: "valid" }]),
      authority: () => Promise.resolve({ certificate: "PEM\n" }),
    },
    trust: fakeTrust(),
  } satisfies FakeAnswers;
  const record = <Answers extends object>(answers: Answers, noun = ""): Answers =>
    Object.fromEntries(
      Object.entries(answers).map(([verb, answer]) =>
        typeof answer !== "function" ? [verb, answer] : [verb, (...args: unknown[]) => {
          const told = args.filter((arg) => !(arg instanceof AbortSignal)).map(withoutLocal);
          calls.push([`${noun}${verb}`, ...told]);
          return answer(...args);
        }]
      ),
    ) as Answers;
  const {
    alerts,
    backups,
    certificates,
    reboots,
    services,
    folders,
    data,
    jobs,
    hosts,
    packages,
    trust,
    stateBackups,
    confinement,
    ...rest
  } = overrides;
  return {
    ...record({ ...answers, ...rest }),
    services: record({ ...answers.services, ...services }, "services."),
    folders: record({ ...answers.folders, ...folders }, "folders."),
    alerts: record({ ...answers.alerts, ...alerts }, "alerts."),
    backups: record({ ...answers.backups, ...backups }, "backups."),
    stateMove: answers.stateMove,
    stateBackups: record({ ...answers.stateBackups, ...stateBackups }, "stateBackups."),
    confinement: { ...answers.confinement, ...confinement },
    reboots: record({ ...answers.reboots, ...reboots }, "reboots."),
    certificates: record({ ...answers.certificates, ...certificates }, "certificates."),
    data: record({ ...answers.data, ...data }, "data."),
    jobs: record({ ...answers.jobs, ...jobs }, "jobs."),
    hosts: record({ ...answers.hosts, ...hosts }, "hosts."),
    packages: record({ ...answers.packages, ...packages }, "packages."),
    trust: { ...answers.trust, ...trust },
    calls,
  } as ApiHandlers & { readonly calls: unknown[][] };
}

/** Removes the caller from a recorded argument if the caller is the local administrator, as in nearly all tests. */
function withoutLocal(arg: unknown): unknown {
  const { by, viewer, ...rest } = (arg ?? {}) as { by?: string; viewer?: { namespaces?: unknown } };
  const isLocal = by === "admin:local" || by === undefined && viewer && !viewer.namespaces;
  return isLocal ? rest : arg;
}

/** Returns fake handlers for tokens, keys, secrets and auditing. `audited` returns the entries passed to `audit`. */
function fakeTrust(): Partial<ApiHandlers["trust"]> {
  const entries: AuditEntry[] = [];
  const token: TokenView = {
    id: "ab12cd34",
    state: "usable",
    created: at,
    expires: at,
    isSingleUse: true,
    by: "admin:local",
    uses: [],
  };
  const keys: KeysView = {
    rotation: "none",
    keys: [{ id: "0123456789ab", isPrimary: true }],
    revoked: [],
    hosts: [{ host: "alpha", generation: 1 }, { host: "beta", why: "No answer" }],
  };
  const issued = {
    name: "ci",
    role: "deployer",
    namespaces: ["shop"],
    issuer: "admin:ann",
    issuers: ["ann"],
    expires: at,
    status: "valid",
  } as const;
  const secret = {
    namespace: "default",
    name: "db",
    generation: 1,
    at,
    by: "admin:local",
    hosts: ["alpha"],
  };
  return {
    join: ({ host }) =>
      Promise.resolve({ authorityCertificate: "", authorityKey: "", ring: "", by: host }),
    leave: () => Promise.resolve(),
    createToken: () => Promise.resolve({ token: "kht1_word", view: token }),
    tokens: () => Promise.resolve([token]),
    revokeToken: () => Promise.resolve({ ...token, state: "revoked" }),
    keys: () => Promise.resolve(keys),
    rotateKeys: () => Promise.resolve(keys),
    rotateAuthority: () => Promise.resolve({ fingerprint: "ab12", until: at }),
    contexts: () => Promise.resolve([issued]),
    revokeContext: (name, isRevoked) =>
      Promise.resolve({
        ...keys,
        revoked: [{ role: "admin", name, before: "2026-01-01T00:00:00.000Z" }],
        dependents: { isRevoked, contexts: ["ci"], namesakes: [], tokens: [token.id], hosts: [] },
      }),
    createContext: () =>
      Promise.resolve({
        certificate: "certificate",
        authority: "authority",
        cluster: { id: "0123", name: "home" },
        endpoints: ["10.0.0.1:7947"],
        issued,
      }),
    setSecret: () => Promise.resolve(secret),
    secrets: () => Promise.resolve([secret]),
    revealSecret: () => Promise.resolve({ base64: btoa("correct horse") }),
    removeSecret: () => Promise.resolve(),
    audit: (entry) => Promise.resolve(void entries.push({ at, host: "alpha", ...entry })),
    audited: (limit) => Promise.resolve(entries.slice(-limit)),
  };
}

/** Returns a fake process that prints `lines`. If `exit` is not 0, it then echoes stdin and exits with that code. */
export function fakeProcess(lines: string, exit = 0): AttachedProcess {
  const stdin = new TransformStream<Uint8Array, Uint8Array>();
  const killed = Promise.withResolvers<number>();
  const encode = (text: string) => new TextEncoder().encode(text);
  const stdout = new ReadableStream<Uint8Array>({
    async start(controller) {
      controller.enqueue(encode(lines));
      if (exit === 0) controller.close();
      else {
        for await (const bytes of stdin.readable) controller.enqueue(bytes);
        controller.close();
        killed.resolve(exit);
      }
    },
  });
  if (exit === 0) killed.resolve(0);
  return {
    stdin: stdin.writable,
    stdout,
    stderr: new ReadableStream({ start: (controller) => controller.close() }),
    exit: killed.promise,
    kill: () => killed.resolve(143),
  };
}

export const silent: Logger = { log() {} };

/** Serves a fake agent in memory. */
export function serveInMemory(
  agent: ApiHandlers,
  options: {
    readonly bodyBytesMax?: number;
    readonly caller?: Caller;
    readonly peer?: ApiServerOptions["peer"];
    readonly attach?: ApiServerOptions["attach"];
    readonly readPage?: ApiServerOptions["readPage"];
    readonly upgrade?: ApiServerOptions["upgrade"];
  } = {},
): Connection & { readonly server: ApiServer } {
  const server = new ApiServer({
    agent,
    peer: {
      hostPlan: () => Promise.resolve(plan.hosts[0]),
      purgeData: (copies) => Promise.resolve(copies),
      takeBackup: () => Promise.resolve({ copy: "7f3c", at }),
      moveStep: () => Promise.resolve({ isStopped: true }),
      copyData: (id) => Promise.resolve(new Response(id).body!),
      owned: () => Promise.resolve([{ ref, instance: "web-0", owned: ["unit:web.service"] }]),
      unmetRequirements: () => Promise.resolve([]),
      localUsage: () => Promise.resolve([]),
      memoryUsed: () => Promise.resolve([{ ref, instance: "web-0", bytes: 1_000 }]),
      upkeep: () => Promise.resolve({}),
      ring: () => Promise.resolve("{}"),
      offerRing: (ring) => Promise.resolve(ring),
    },
    attach: () => fakeProcess("one\ntwo\n"),
    upgrade: Deno.upgradeWebSocket,
    version: "0.1.0",
    logger: silent,
    ...options,
  });
  return {
    server,
    async fetch(address, init) {
      const { signal, ...rest } = init;
      const response = await server.fetch(
        new Request(`http://agent${address}`, rest),
        options.caller,
      );
      if (!signal || !response.body) return response;
      const body = response.body.pipeThrough(new TransformStream(), { signal });
      return new Response(body, response);
    },
    openSocket: () => Promise.reject(new Error("there are no sockets in memory")),
    close() {},
  };
}

export { problem };
