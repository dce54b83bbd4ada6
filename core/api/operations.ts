/**
 * The operation table. It has no dependencies, because the client loads it at every start. The required role, the schemas
 * and the handler of each operation are in an `operations.ts` of `core/agent`.
 */

/** The transport: one JSON or text response, server-sent events, or a WebSocket. */
export type OperationKind = "answer" | "text" | "events" | "duplex";

export interface OperationShape {
  readonly kind: OperationKind;
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  /** The URL path, with parameters in braces. */
  readonly path: string;
  readonly summary: string;
  /** The operation is not audited, although its method is not GET. */
  readonly isReading?: true;
}

const service = "/v1/service/{namespace}/{name}";
const confinement = "/v1/namespace/{namespace}/confinement";
const secret = "/v1/secret/{namespace}/{name}";

/** All API operations, by operation id. */
export const operations = {
  status: get("/v1/status", "Show the agent and its cluster"),
  doctor: get("/v1/doctor", "Check this host and the state directory"),
  why: get("/v1/why/{namespace}/{name}", "Explain the phase of a service, instance or connection"),
  found: get(
    "/v1/found/{name}",
    "Inspect an unmanaged unit or container on the host",
  ),

  services: get("/v1/service", "List services"),
  service: get(service, "Show a service"),
  deploy: put(service, "Deploy a new service, or change an existing one"),
  delete: del(service, "Delete a service"),
  eject: post(`${service}/eject`, "Stop managing a service, and leave it running on its hosts"),
  plan: preview(`${service}/plan`, "Show the steps of a deploy on each host, without running them"),
  script: preview(`${service}/script`, "Write the first deploy of a service as a shell script"),
  compare: preview(
    `${service}/compare`,
    "Compare a template, inputs and counts with the deployed request",
  ),
  options: get(`${service}/options`, "List the inputs of a service, and which nodes can be scaled"),
  history: get(`${service}/history`, "List the deploy requests of a service, oldest first"),
  rollback: post(`${service}/rollback`, "Roll back to an earlier deploy request"),
  continueUpdate: post(`${service}/continue`, "Continue a held update"),
  restart: post(
    `${service}/restart`,
    "Restart instances of a service, one at a time for each node",
  ),
  stop: post(`${service}/stop`, "Stop instances of a service until you start them again"),
  start: post(`${service}/start`, "Start stopped instances of a service"),
  move: post(`${service}/move`, "Move an instance to another host, with its data"),
  restoreData: post(
    `${service}/data/restore`,
    "Restore data that was set aside, or data from a backup",
  ),
  exportData: {
    kind: "duplex",
    method: "GET",
    path: `${service}/data/{directory}/export`,
    summary: "Export a directory of a service as a tar archive",
  },
  run: post(`${service}/run`, "Run an instance operation or a workflow once"),
  runs: get(`${service}/run`, "List the runs of a service, oldest first"),
  runOf: get(`${service}/run/{id}`, "Show a run of a service"),
  changeRun: post(`${service}/run/{id}`, "Cancel a run, or skip its steps on lost hosts"),
  followRun: events(`${service}/run/{id}/progress`, "Follow the progress of a run until it ends"),
  outputs: get(`${service}/outputs`, "Show the outputs of a service"),
  follow: events(`${service}/progress`, "Follow the progress of a generation until it is complete"),
  logs: events(`${service}/logs`, "Show the logs of a service's instances"),
  exec: {
    kind: "duplex",
    method: "GET",
    path: `${service}/exec`,
    summary: "Run a command in the environment of an instance",
  },
  forward: {
    kind: "duplex",
    method: "GET",
    path: `${service}/forward`,
    summary: "Connect to a TCP port of an instance",
  },
  usage: get(
    "/v1/usage/{namespace}",
    "Measure the CPU, memory and disk use of a namespace's instances",
  ),

  folders: get("/v1/folder", "List the folders that were applied, with their services"),
  changeFolder: post("/v1/folder/{name}", "Record which services belong to a folder"),

  data: get("/v1/data", "List the data of services, including data set aside"),
  dataFolder: get(
    `${service}/data-folder`,
    "Get the host folder for the paths that a compose project generates, and its deployed mounts",
  ),
  purgeData: post("/v1/data/purge", "Delete data that was set aside, permanently"),

  backups: get("/v1/backup", "List the backups of directories"),
  makeBackup: post(`${service}/backup`, "Back up directories of a service now"),
  tryBackup: post(
    `${service}/backup/trial`,
    "Restore a backup beside the running service, check it, and delete that copy",
  ),
  restoreBackup: post(
    `${service}/backup/restore`,
    "Restore directories of a service from their backups",
  ),

  jobs: get("/v1/job", "List jobs"),
  jobRuns: get(`${service}/job/{job}`, "List the runs of a job, oldest first"),
  runJob: post(`${service}/job/{job}/run`, "Run a job now"),
  cancelJob: post(`${service}/job/{job}/cancel`, "Cancel the current run of a job"),

  instances: get("/v1/instance", "List instances"),
  connections: get("/v1/connection", "List connections between instances"),
  hosts: get("/v1/host", "List hosts"),
  host: get("/v1/host/{host}", "Show a host and its instances"),
  changeHost: put("/v1/host/{host}/wanted", "Label, cordon or drain a host"),
  loseHost: post("/v1/host/{host}/lost", "Mark a host as lost, and replace its instances at once"),
  removeHost: del("/v1/host/{host}", "Remove an empty host whose agent has stopped"),
  reboot: get("/v1/reboot", "Show the last rolling reboot"),
  beginReboot: post("/v1/reboot", "Reboot hosts one at a time"),
  cancelReboot: del("/v1/reboot", "Cancel the rolling reboot"),
  rehearse: preview(
    "/v1/rehearsal",
    "Show where instances would go if hosts were lost, drained or added",
  ),
  cluster: get("/v1/cluster", "Show hosts, services and problems of the cluster"),
  board: get("/v1/board", "Show all services on all hosts, and problems that need attention"),
  metrics: {
    kind: "text",
    method: "GET",
    path: "/metrics",
    summary: "Show the metrics of this agent and its cluster, for Prometheus",
  },
  metricsTargets: get(
    "/v1/metrics/targets",
    "List the Prometheus scrape targets of services or agents",
  ),
  namespaces: get("/v1/namespace", "List namespaces"),
  confinement: get(confinement, "Show the limits of a namespace"),
  confine: put(confinement, "Limit a namespace to an allow-list of types and properties"),
  unconfine: del(confinement, "Remove the limits of a namespace"),
  events: get("/v1/event", "List events"),
  watchEvents: events("/v1/event/watch", "Watch events"),
  stories: get("/v1/story", "List event summaries, newest first"),

  certificates: get("/v1/certificate", "List the certificates of services"),
  renewCertificates: post(
    `${service}/certificate/renew`,
    "Request the renewal of certificates of a service",
  ),
  certificateAuthority: get(
    "/v1/certificate/authority",
    "Show the certificate of the built-in CA for services",
  ),

  stateMove: get("/v1/cluster/state/move", "Show the progress of a move of the shared state"),
  beginStateMove: post("/v1/cluster/state/move", "Move the shared state to another directory"),
  stateBackups: get("/v1/cluster/backup/schedule", "List the schedules for backups of the state"),
  createStateBackup: post(
    "/v1/cluster/backup",
    "Back up the shared state to a directory on this agent's host",
  ),
  scheduleStateBackup: put(
    "/v1/cluster/backup/schedule",
    "Set the schedule on which this agent's host backs up the shared state",
  ),
  unscheduleStateBackup: del(
    "/v1/cluster/backup/schedule/{host}",
    "Remove a host's schedule for backups of the state",
  ),

  receivers: get("/v1/receiver", "List the receivers of alerts"),
  addReceiver: put("/v1/receiver/{name}", "Add a receiver of alerts, or replace it"),
  removeReceiver: del("/v1/receiver/{name}", "Remove a receiver of alerts"),
  testReceiver: post("/v1/receiver/{name}/test", "Send a test message to a receiver"),

  packages: get("/v1/package/{kind}", "List templates, profiles or plugins"),
  package: get(
    "/v1/package/{kind}/{namespace}/{name}",
    "Show a package: files, digest, and services that use it",
  ),
  register: post("/v1/package/{kind}/{namespace}", "Register a template, profile or plugin"),
  sendFile: {
    kind: "answer",
    method: "PUT",
    path: "/v1/file/{digest}",
    isReading: true,
    summary: "Upload a part of a large file of a package",
  },
  missingChunks: {
    kind: "answer",
    method: "POST",
    path: "/v1/chunk/{namespace}/missing",
    isReading: true,
    summary: "Find out which chunks of a folder must be uploaded",
  },
  checkBuilds: {
    kind: "answer",
    method: "POST",
    path: "/v1/build/{namespace}/check",
    isReading: true,
    summary: "Check whether the hosts can run the builds of an upload",
  },
  sendChunks: {
    kind: "answer",
    method: "PUT",
    path: "/v1/chunk/{namespace}",
    isReading: true,
    summary: "Upload chunks of a folder",
  },
  removePackage: del("/v1/package/{kind}/{namespace}/{name}", "Remove an unused package"),

  profiles: get("/v1/profile", "List the profiles that templates can import, with their files"),
  types: get("/v1/type", "List the types that templates can use"),
  type: get("/v1/type/{name}", "Show the definition of a type, with an example"),

  join: {
    kind: "answer",
    method: "POST",
    path: "/v1/join",
    summary: "Join a host to the cluster with a token",
  },
  leave: post("/v1/leave", "Remove this host from the cluster"),
  tokens: get("/v1/token", "List join tokens"),
  createToken: post("/v1/token", "Create a join token"),
  revokeToken: del("/v1/token/{id}", "Revoke a join token"),
  keys: get("/v1/key", "List the gossip keys, without their values"),
  rotateKeys: post("/v1/key/rotation", "Replace the gossip key on all hosts"),
  rotateAuthority: post(
    "/v1/authority/rotation",
    "Replace the certificate authority of the cluster on all hosts",
  ),
  createContext: post("/v1/context", "Create a certificate for a context"),
  contexts: get("/v1/context", "List the issued contexts"),
  revokeContext: del("/v1/context/{name}", "Revoke the certificates of a context"),
  secrets: get("/v1/secret", "List secrets, without their values"),
  setSecret: put(secret, "Set a secret, encrypted for the hosts that may read it"),
  revealSecret: post(`${secret}/value`, "Show the value of a secret"),
  removeSecret: del(secret, "Remove a secret"),
  audit: get("/v1/audit", "List changes with their time and user"),

  hostPlan: {
    kind: "answer",
    method: "POST",
    path: "/v1/peer/plan",
    summary: "Plan the steps of this host, for another host's agent",
    isReading: true,
  },
  unmetRequirements: {
    kind: "answer",
    method: "POST",
    path: "/v1/peer/requirements",
    summary: "Check plugins' requirements on this host, for another host's agent",
    isReading: true,
  },
  purgeCopies: post(
    "/v1/peer/data/purge",
    "Delete data that this host has set aside, for another host's agent",
  ),
  takeBackup: post(
    "/v1/peer/data/backup",
    "Restore a directory from a backup on this host, for another host's agent",
  ),
  moveStep: post(
    "/v1/peer/move",
    "Stop a moving instance after its data was copied, for another host's agent",
  ),
  copyData: {
    kind: "duplex",
    method: "GET",
    path: "/v1/peer/data/{id}/copy",
    summary: "Send the files of a directory, for another host's agent",
    isReading: true,
  },
  localUsage: get("/v1/peer/usage", "Measure the instances on this host, for another host's agent"),
  memoryUsed: get(
    "/v1/peer/memory",
    "Report the peak memory use of instances on this host, for another host's agent",
  ),
  owned: get(
    "/v1/peer/owned",
    "List the resources that instances own on this host, for another host's agent",
  ),
  upkeep: {
    kind: "answer",
    method: "POST",
    path: "/v1/peer/upkeep",
    summary: "Run a maintenance request on this host, for another host's agent",
    isReading: true,
  },
  ring: get("/v1/peer/ring", "Send the gossip keys, for another host's agent"),
  offerRing: {
    kind: "answer",
    method: "PUT",
    path: "/v1/peer/ring",
    summary: "Replace the gossip keys of this host, for another host's agent",
    isReading: true,
  },
} as const satisfies Record<string, OperationShape>;

export type OperationName = keyof typeof operations;

/** Names of the operations of one kind. */
export type OperationsOfKind<Kind extends OperationKind> = {
  [Name in OperationName]: typeof operations[Name]["kind"] extends Kind ? Name : never;
}[OperationName];

/** Returns the address of an operation with its parameters and query filled in. */
export function addressOf(
  name: OperationName,
  path: Readonly<Record<string, string>> = {},
  query: Readonly<Record<string, unknown>> = {},
): string {
  const filled = operations[name].path.replaceAll(
    /\{(\w+)\}/g,
    (_, parameter: string) => encodeURIComponent(path[parameter] ?? ""),
  );
  const search = new URLSearchParams();
  for (const [key, value] of Object.entries(query)) {
    for (const each of Array.isArray(value) ? value : [value]) {
      if (each === undefined) continue;
      search.append(key, typeof each === "object" ? JSON.stringify(each) : String(each));
    }
  }
  return search.size > 0 ? `${filled}?${search}` : filled;
}

function get(path: string, summary: string) {
  return { kind: "answer", method: "GET", path, summary } as const;
}

function post(path: string, summary: string) {
  return { kind: "answer", method: "POST", path, summary } as const;
}

function put(path: string, summary: string) {
  return { kind: "answer", method: "PUT", path, summary } as const;
}

function del(path: string, summary: string) {
  return { kind: "answer", method: "DELETE", path, summary } as const;
}

/** A POST operation that changes nothing. */
function preview(path: string, summary: string) {
  return { ...post(path, summary), isReading: true } as const;
}

function events(path: string, summary: string) {
  return { kind: "events", method: "GET", path, summary } as const;
}
