import {
  fail,
  formatEndpoint,
  message,
  Mutex,
  ownCapabilities,
  parseEndpoint,
  type ProblemCode,
  ProblemError,
  suggest,
  withParts,
} from "../base/mod.ts";
import { contractVersions } from "../plugin/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import { type HostSpec, openCurrentStore, openLocalStore, stateFormat } from "../store/mod.ts";
import { ringKeys } from "../trust/mod.ts";
import {
  checkMachine,
  checkMode,
  withClusterHostName,
} from "./features/hosts/enrollment/host_identity.ts";
import { admit, refuseDuplicate } from "./features/hosts/identity/admission.ts";
import type { AdmittedHost } from "./features/hosts/identity/identity_controller.ts";
import { hostIdOf } from "./features/hosts/enrollment/seed.ts";
import type { HostTrust } from "./features/security/trust/host_trust.ts";
import type { AgentContext } from "./runtime/context/agent_context.ts";
import type { AgentOptions, AgentPorts } from "./runtime/context/agent_ports.ts";
import { Bus } from "./runtime/context/bus.ts";
import { forgetClusterCommand } from "./runtime/context/forget.ts";
import { Recorder } from "./runtime/context/recorder.ts";
import { Counters } from "./runtime/context/counters.ts";
import { Redactors } from "./runtime/context/redactors.ts";
import { Fence } from "./runtime/fencing/fence.ts";
import { Heartbeat } from "./runtime/fencing/heartbeat.ts";
import { Isolation } from "./runtime/fencing/isolation.ts";
import { LoadMeter } from "./runtime/fencing/load_meter.ts";
import { shortBootId } from "./runtime/members/boot_id.ts";
import { GossipMembership } from "./runtime/members/gossip_membership.ts";
import { HostLoads } from "./runtime/members/host_loads.ts";
import { StateLocation } from "./runtime/members/state_location.ts";
import { Pauses } from "./runtime/context/pauses.ts";
import { invalidateIndexIfOlder } from "./services/references/find_referrers.ts";

/**
 * Startup: opens local and shared storage, claims the host for this machine, starts gossip, and writes the host document.
 * `apiBefore` and `heartbeatBefore` come from the previous agent process.
 */
export async function enterCluster(
  ports: AgentPorts,
  requested: AgentOptions & { readonly trust?: HostTrust },
) {
  const { clock, random, files, stateFiles, logger } = ports;
  const { trust: hostTrust } = requested;
  const boot = createProcessId(ports, requested);
  const localStoreOptions = {
    clock,
    random,
    files,
    locks: ports.locks,
    configDirectory: requested.config,
    directory: requested.own,
    writer: { host: hostIdOf(requested), boot },
  };
  const self = await openLocalStore(localStoreOptions).agent.read();
  if (self === undefined) {
    fail("AGENT_NOT_SEEDED", {
      what: `Cannot start an agent on host "${requested.hostName}"`,
      why: `There is no "${requested.config}/agent.yaml": the host belongs to no cluster`,
      fix: message("Create a cluster: ", suggest("seed")),
    });
  }
  await checkMachine(files, requested, self);
  const configured = withClusterHostName(requested, self.host, logger);
  const writer = { host: self.host, boot };
  const own = openLocalStore({ ...localStoreOptions, writer });
  await own.syncDirectories();
  const identity = {
    ports,
    options: { ...requested, hostName: hostIdOf(requested) },
    own,
    host: self.host,
    cluster: self.cluster,
  };
  // Opening the state already writes to it.
  const identityCheck = await refuseDuplicate(identity);
  const { store, root } = await openCurrentStore({
    clock,
    random,
    files: stateFiles,
    locks: ports.stateLocks,
    root: configured.state,
    writer,
  }, self.cluster).catch((error) => rethrowStateError(error, configured));
  const options = { ...configured, state: root };
  const cluster = await store.cluster();
  checkMode(cluster, options);
  const record = await admit(identity, store, identityCheck);
  const { state, machine = self.machine } = options;
  if (self.state !== state || self.machine !== machine) {
    await own.agent.write({ ...self, state, ...(machine !== undefined && { machine }) });
  }
  const hostDocument = store.host(self.host);
  const before = await hostDocument.read();
  await invalidateIndexIfOlder(store, self.host);
  const heartbeatBefore = await store.heartbeat(self.host);
  const membership = await GossipMembership.start(ports, store, {
    host: self.host,
    processId: boot,
    cluster: self.cluster,
    version: options.version,
    listen: options.listen.gossip,
    portBefore: parseEndpoint(before?.gossip ?? "")?.port,
    keys: hostTrust ? ringKeys(hostTrust.ring) : options.keys,
  });
  // A copy that has replaced its original must not list itself.
  const duplicates = before?.address === self.address ? before.duplicates ?? [] : [];
  const spec: HostSpec = {
    id: self.host,
    name: options.hostName,
    address: self.address,
    gossip: formatEndpoint(membership.local),
    api: "",
    mode: options.mode,
    systemd: options.systemd,
    version: options.version,
    formats: [stateFormat],
    contracts: contractVersions,
    ...(options.builtIn && { brings: options.builtIn.digest }),
    ...ownCapabilities,
    confines: options.mode === "system" && options.systemd === "system" && !options.isRelocated,
    boot: options.boot,
    facts: { ...options.facts, dataDirectory: options.paths.data },
    ...(duplicates.length > 0 && { duplicates }),
  };
  await hostDocument.write(spec).catch(async (error) => {
    await membership.stop();
    throw error;
  });
  const context = createContext(ports, {
    options,
    host: self.host,
    cluster,
    store,
    own,
    membership,
  });
  if (before === undefined && (await store.hosts()).some((each) => each !== self.host)) {
    await context.recorder.record({ type: "host-joined", data: { host: options.hostName } });
  }
  const { mode, systemd, paths, facts } = options;
  let published = spec;
  const publishing = new Mutex();
  const publish = (): Promise<void> => publishing.run(() => hostDocument.write(published));
  const admitted: AdmittedHost = {
    context: identity,
    record,
    processId: boot,
    duplicates,
    publish(duplicates) {
      const { duplicates: _, ...rest } = published;
      published = duplicates.length > 0 ? { ...rest, duplicates } : rest;
      return publish();
    },
  };
  return {
    context,
    admitted,
    membership,
    writer,
    facts: { id: self.host, mode, systemd, address: self.address, paths, facts },
    heartbeatBefore,
    apiBefore: parseEndpoint(before?.api ?? ""),
    /** Writes the host's document again, with the API's endpoint if one is given. */
    publishHost: (api?: Endpoint): Promise<void> => {
      if (api) published = { ...published, api: formatEndpoint(api) };
      return publish();
    },
    /** Writes the host's document if it lists other routes. */
    publishRoutes: async (routes: string): Promise<void> => {
      published = { ...published, facts: { ...published.facts, routes } };
      const stored = await hostDocument.read();
      // A removed host must not recreate its document, and the identity check repairs the document of another machine.
      if (stored?.boot === options.boot && stored.facts.routes !== routes) await publish();
    },
  };
}

/** Replaces the fix of a missing-state problem, because a cluster member must not seed a new cluster. */
function rethrowStateError(error: unknown, options: AgentOptions): never {
  const { problem } = error instanceof ProblemError ? error : {};
  if (!problem || !missingStateCodes.includes(problem.code)) throw error;
  throw new ProblemError(withParts({
    ...problem,
    fix: message(
      "Mount the cluster's state directory at that path. If it was moved or restored elsewhere, mount it and run: ",
      suggest("seed --install --state DIR"),
      ". If it is lost, restore a backup: ",
      suggest("cluster restore --state DIR"),
      ". If that cluster no longer exists, remove this host's cluster configuration: ",
      forgetClusterCommand(options),
    ),
  }));
}

const missingStateCodes: readonly ProblemCode[] = [
  "STATE_MISSING",
  "STATE_EMPTY",
  "STATE_NOT_A_CLUSTER",
  "STATE_OTHER_CLUSTER",
];

/** Returns a unique id for this agent process. Events and documents use the id to name their writer. */
function createProcessId({ random }: AgentPorts, { boot }: AgentOptions): string {
  return `${shortBootId(boot)}.${random.bytes(4).toHex()}`;
}

function createContext(
  ports: AgentPorts,
  opened: Pick<AgentContext, "options" | "host" | "cluster" | "store" | "own" | "membership">,
): AgentContext {
  const { clock, files, gauges, logger, peers, probes, processes, random, stateFiles } = ports;
  const { host, membership, options, own, store } = opened;
  const bus = new Bus();
  const counters = new Counters();
  const redactors = new Redactors();
  const fence = new Fence(ports, options);
  const directories = [options.own, options.config, options.paths.data, options.paths.logs];
  // Temporary files, the journal and container images.
  if (!options.isRelocated) directories.push("/var/tmp", "/var/log", "/var/lib/containers/storage");
  const meter = gauges &&
    new LoadMeter({ clock, gauges, files, ledger: own.ledger, logger, directories });
  const stateLocation = new StateLocation({
    files,
    host,
    membership,
    state: options.state,
    stateFiles,
  });
  const context = {
    ...opened,
    ...{ clock, files, logger, peers, probes, processes, random, stateFiles, bus, counters, fence },
    settings: ports.settings,
    recorder: new Recorder({ clock, store, bus, logger, counters, redactors }),
    redactors,
    heartbeat: new Heartbeat({ clock, store }, fence, host, { meter, counters }),
    meter,
    stateBackupLock: new Mutex(),
    pauses: new Pauses(),
    isolation: new Isolation(logger, () => stateLocation.hosts),
    stateLocation,
    loads: new HostLoads(clock, store, membership),
    shutdown: new AbortController(),
  };
  // No event can be written during an outage of shared storage, so the outage is recorded afterwards.
  context.isolation.onLifted((sinceMs) => {
    if (sinceMs === undefined) return;
    const durationMs = Math.round(clock.monotonicMs() - sinceMs);
    const data = { host: options.hostName, durationMs, stopped: fence.stoppedSince(sinceMs) };
    void context.recorder.record({ type: "state-outage", data });
  });
  return context;
}
