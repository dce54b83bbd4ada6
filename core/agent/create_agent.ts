import { formatEndpoint, parseEndpoint } from "../base/mod.ts";
import type { HostFacts } from "../plugin/mod.ts";
import type { HeldLock } from "../ports/mod.ts";
import { fileClock } from "../store/mod.ts";
import type { Agent } from "./agent.ts";
import { agentUseCases } from "./agent_use_cases.ts";
import { PeerDesk } from "./answer_peers.ts";
import { HostEncryption } from "./features/hosts/boot/host_encryption.ts";
import { StartFiles } from "./features/hosts/boot/start_files.ts";
import { Listeners } from "./services/claims/listeners.ts";
import type { AgentOptions, AgentPorts } from "./runtime/context/agent_ports.ts";
import { Bus } from "./runtime/context/bus.ts";
import { filesAt } from "./runtime/context/files_at.ts";
import { Nudge } from "./runtime/context/nudge.ts";
import { Recorder } from "./runtime/context/recorder.ts";
import { Tallies } from "./runtime/context/tallies.ts";
import { Copies } from "./features/data/directories/copies.ts";
import { copyParts } from "./features/data/directories/copy_parts.ts";
import { DataDisks } from "./features/data/directories/data_disks.ts";
import { requiredMount } from "./features/data/directories/data_marks.ts";
import { DirectoryEnds } from "./features/data/directories/directory_ends.ts";
import { OutgoingMoves } from "./features/data/directories/outgoing_moves.ts";
import { StaleScriptFolders } from "./features/data/directories/stale_script_folders.ts";
import { Deployer } from "./engine/deploy/deployer.ts";
import { enterCluster } from "./enter_cluster.ts";
import { LastingCommands } from "./engine/execute/lasting_commands.ts";
import { emptyFiles, idleProcesses } from "./engine/execute/empty_host.ts";
import { Fence } from "./runtime/fencing/fence.ts";
import { Heartbeat } from "./runtime/fencing/heartbeat.ts";
import { runHeartbeat } from "./runtime/fencing/heartbeat_controller.ts";
import { Isolation } from "./runtime/fencing/isolation.ts";
import { loadMeter } from "./runtime/fencing/load_meter.ts";
import { recordOutages } from "./runtime/fencing/outage_events.ts";
import { tellRestart } from "./runtime/fencing/tell_restart.ts";
import { HostPlanner } from "./engine/host_plan/host_planner.ts";
import { lookupService } from "./engine/host_plan/lookup_service.ts";
import { RecentAnswers } from "./engine/host_plan/recent_answers.ts";
import { RenderedFiles } from "./engine/host_plan/rendered_files.ts";
import { keepTellingAbsences } from "./features/hosts/admin/absences.ts";
import { keepFailingOver } from "./features/hosts/admin/failover.ts";
import { listHosts } from "./features/hosts/admin/list_hosts.ts";
import { lockHost } from "./features/hosts/admin/lock_host.ts";
import { HostAdmin, keepOwnWish } from "./features/hosts/admin/mod.ts";
import { attachAnywhere } from "./features/status/inspect/elsewhere.ts";
import { SnapshotMaker } from "./services/items/snapshots.ts";
import { keepNames } from "./features/mesh/keep_names.ts";
import { HostLoads } from "./runtime/members/host_loads.ts";
import { PeerAddresses } from "./runtime/members/peer_addresses.ts";
import { MeshDesk } from "./features/mesh/mesh_desk.ts";
import { type MakeDoors, MeshSockets } from "./features/mesh/mesh_sockets.ts";
import { DataExports } from "./features/data/moves/data_exports.ts";
import { IncomingMoves } from "./features/data/moves/incoming_moves.ts";
import { MoveDesk } from "./features/data/moves/move_desk.ts";
import { keepBuiltIn } from "./services/packages/built_in.ts";
import type { Language } from "./services/packages/language.ts";
import { PluginCatalog } from "./services/packages/plugin_catalog.ts";
import { PluginServers } from "./services/packages/plugin_servers.ts";
import { ProfileCatalog } from "./services/packages/profiles.ts";
import { SubstituteCatalog } from "./services/packages/substitutes.ts";
import { type HostServices, httpService, PluginInvoker } from "./services/plugins/mod.ts";
import { keepHouse } from "./engine/reconcile/housekeeping.ts";
import { Loop } from "./engine/reconcile/loop.ts";
import type { ReconcileContext } from "./engine/reconcile/reconcile_context.ts";
import { Mirror } from "./features/recovery/mirror.ts";
import { RestoreController } from "./features/recovery/restore_controller.ts";
import { Leavings } from "./features/tasks/runs/leavings.ts";
import { RunDesk } from "./features/tasks/runs/run_desk.ts";
import { Runner } from "./features/tasks/runs/runner.ts";
import { TaskRunner } from "./features/tasks/runs/task_runner.ts";
import { Triggers } from "./features/tasks/runs/triggers.ts";
import {
  auditOfGossip,
  DataAccess,
  followRing,
  type HostTrust,
  keepTrust,
  ReaderFiles,
  SecretFiles,
  TrustDesk,
  TrustedFiles,
} from "./features/security/trust/mod.ts";
import { KeptSummaries } from "./services/state/kept_summaries.ts";
import type { ServiceState } from "./services/state/service_state.ts";
import { ServiceSummaries } from "./services/state/summaries.ts";
import { Upkeep } from "./upkeep.ts";

/** What an agent is told, with who may speak in its cluster and where its instances ask; a simulation has neither. */
type TrustedOptions = AgentOptions & { readonly trust?: HostTrust; readonly doors?: MakeDoors };

/**
 * Joins an agent's parts over the given ports. It fails where the agent may not run: the state is missing, empty, read-only,
 * of another cluster or a newer format, or another agent runs for the same host. Nothing is changed by then.
 *
 * @param held The host's lock, where it was taken before: see `lockHost`. It is the agent's from now on.
 */
export async function createAgent(
  ports: AgentPorts,
  options: TrustedOptions,
  language: Language,
  held?: HeldLock,
): Promise<Agent> {
  const lock = held ?? await lockHost(ports, options);
  try {
    return await assemble(ports, options, language, lock);
  } catch (error) {
    await lock.release();
    throw error;
  }
}

async function assemble(
  ports: AgentPorts,
  given: TrustedOptions,
  language: Language,
  lock: HeldLock,
): Promise<Agent> {
  const { clock, random, files, stateFiles, processes, probes, logger } = ports;
  const { trust: hostTrust } = given;
  const { options, self, writer, own, store, cluster, membership, ...documents } =
    await enterCluster(ports, given);
  const { hostDocument, spec, before, heartbeatBefore } = documents;
  const ended = new AbortController();
  const bus = new Bus();
  const tallies = new Tallies();
  const recent = new RecentAnswers(clock);
  const catalog = new PluginCatalog(store, new PluginServers({ store, files, host: self.host }));
  const peerAddresses = new PeerAddresses({ clock, store, membership });
  const ownClock = fileClock({ clock, random, files, writer, root: options.own });
  const stateClock = fileClock({ clock, random, files: stateFiles, writer, root: options.state });
  const services: HostServices = {
    kept: (ref) => store.kept(ref),
    peers: (but) => peerAddresses.but(but),
    http: httpService(ports.http),
    fileNowMs: (path) => path.startsWith(`${options.state}/`) ? stateClock() : ownClock(),
    lookup: lookupService(() => context),
    measure: (plugin, call) => tallies.timePlugin(plugin, clock, call),
  };
  const placed = { files, stateFiles, state: options.state };
  const invoker = new PluginInvoker(
    (path) => filesAt(path, placed),
    processes,
    ports.pluginRuntime,
    logger,
    catalog,
    services,
  );
  const fence = new Fence(ports, options);
  const facts: HostFacts = {
    id: self.host,
    mode: options.mode,
    systemd: options.systemd,
    address: self.address,
    paths: options.paths,
    facts: options.facts,
  };
  const renderedFiles = new RenderedFiles({ renderer: ports.renderer, stateFiles }, facts);
  const recorder = new Recorder({ clock, store, bus, logger, tallies });
  if (before === undefined && (await store.hosts()).some((each) => each !== self.host)) {
    await recorder.record({ type: "host-joined", data: { host: options.hostName } });
  }
  const ends = new DirectoryEnds({
    host: self.host,
    files,
    own,
    dataDirectory: options.paths.data,
  });
  const dataAccess = new DataAccess({
    files,
    processes,
    logger,
    own,
    mode: options.mode,
    path: options.paths.data,
  });
  await dataAccess.open();
  const disks = new DataDisks({ files, logger, own });
  await disks.remember(options.paths.data);
  const dataParts = { clock, files, processes, logger, own, store, recorder, host: self.host };
  const copies = new Copies(dataParts);
  const staleFolders = new StaleScriptFolders({
    ...dataParts,
    disks,
    copies,
    newId: () => random.bytes(6).toHex(),
  });
  const startDirectory = `${options.own}/boot`;
  // Secrets are below, for the agent's user alone.
  if (options.systemd !== "none") {
    await files.makeDirectory(startDirectory, { parents: true, mode: 0o700 });
  }
  const startFiles = new StartFiles({
    files,
    processes,
    host: facts,
    directory: startDirectory,
    encryption: new HostEncryption(processes, logger, options),
    secretSetAt: async (ref) => (await store.secret(ref).listed())?.spec.at,
    requiredMount: (ref, path) => requiredMount({ disks, own }, ref, path),
  });
  const trustedFiles = new TrustedFiles({
    clock,
    files,
    random,
    logger,
    readers: new ReaderFiles({ files, processes }),
    host: self.host,
    data: options.paths.data,
    systemd: options.systemd,
    authorities: () => trust.authorities,
    certificateOf: (ref, need) => upkeep.certificates.current(ref, need),
  });
  const reconnect = () => context.heartbeat.beat().then(() => restore.check());
  const isolation = new Isolation(clock, logger, reconnect, ended.signal);
  let hostSpec = spec;
  const mirror = await Mirror.open({ ...dataParts, bus, cluster });
  const restore: RestoreController = new RestoreController({
    ...dataParts,
    membership,
    options,
    peers: ports.peers,
  }, {
    mirror,
    isolation,
    random,
    publishHost: () => hostDocument.write(hostSpec).then(() => copies.tell()),
  });
  await restore.check();
  const context: ReconcileContext = {
    options,
    host: self.host,
    cluster,
    clock,
    files,
    stateFiles,
    processes,
    probes,
    logger,
    store,
    own,
    catalog,
    profiles: new ProfileCatalog(store),
    substitutes: new SubstituteCatalog(store),
    language,
    membership,
    peers: ports.peers,
    planner: new HostPlanner(invoker, facts, {
      recent,
      ends,
      staleFolders,
      startFiles,
      renderedFiles,
      trustedFiles,
    }),
    recent,
    freshPlanner: new HostPlanner(
      new PluginInvoker(
        emptyFiles,
        idleProcesses(processes),
        ports.pluginRuntime,
        logger,
        catalog,
        services,
      ),
      facts,
      { startFiles: startFiles.onNewHost(), renderedFiles },
    ),
    snapshots: new SnapshotMaker(store, language, membership, cluster.name),
    fence,
    heartbeat: new Heartbeat({ clock, store }, fence, self.host, {
      meter: loadMeter(ports, options, own),
      tallies,
    }),
    loads: new HostLoads(clock, store, membership),
    listeners: new Listeners(files, processes),
    summaries: new ServiceSummaries(
      store,
      membership,
      new KeptSummaries(files, {
        own: options.own,
        version: options.version,
        cluster: cluster.id,
      }),
    ),
    bus,
    recorder,
    tallies,
    lasting: new LastingCommands({ clock, background: ports.background, bus, recorder, recent }),
    copies,
    dataAccess,
    disks,
    staleFolders,
    outgoing: new OutgoingMoves(clock, bus, random),
    copying: copyParts(ports, options.paths.runtime),
    secrets: new SecretFiles({
      files,
      processes,
      runtime: options.paths.runtime,
      open: (ref) => trust.openSecret(ref),
    }),
    startFiles,
    trustedFiles,
    restore,
    sockets: new MeshSockets(processes, options.paths.runtime, given.doors?.(() => mesh)),
  };
  recordOutages(context, isolation);
  const deployer = new Deployer(context);
  const mesh = new MeshDesk(context, {
    deployer,
    isolation,
    audit: (entry) => trust.audit(entry),
    signal: ended.signal,
  });
  const moves = new MoveDesk(context, deployer, random);
  const incoming = new IncomingMoves(context, moves);
  const here = (): PeerDesk => peer;
  const exports = new DataExports(context, { deployer, random, here });
  const runs = new RunDesk(context, random);
  const leavings = new Leavings(context);
  const runner = new Runner(context, new TaskRunner(context, leavings), isolation);
  const triggers = new Triggers(context, runs, leavings);
  const seeing = {
    see(state: ServiceState) {
      incoming.see(state);
      exports.see(state);
      runner.see(state);
      triggers.see(state);
      upkeep.see(state);
    },
    copied: () => incoming.copied(),
  };
  const loop = new Loop(context, deployer, { isolation, random, incoming: seeing });
  const left = new AbortController();
  const trust = new TrustDesk(context, hostTrust, random, () => left.abort());
  const admin = new HostAdmin({
    context,
    deployer,
    move: (ref, options) => moves.move(ref, options),
    hosts: () => isolation.guard(() => listHosts(context)),
    evict: (host) => trust.evict(host),
  });
  const upkeep: Upkeep = new Upkeep(context, { deployer, isolation, trust, exports, admin }, ports);
  const peer: PeerDesk = new PeerDesk(context, { trust, moves, exports, upkeep });
  const keep = () => trust.keep().then(() => upkeep.keepKeys());
  return {
    membership,
    useCases: agentUseCases(
      context,
      { deployer, isolation, loop, moves, exports, runs, trust, upkeep, admin, here },
      ports,
    ),
    peer,
    mesh,
    apiBefore: parseEndpoint(before?.api ?? ""),
    async announce({ api }) {
      hostSpec = { ...spec, api: formatEndpoint(api) };
      await hostDocument.write(hostSpec);
      membership.announce(api);
    },
    attach: (command, terminal) => attachAnywhere(ports, command, terminal),
    async run(signal) {
      const both = AbortSignal.any([signal, ended.signal, left.signal]);
      const stopFollowing = hostTrust && followRing(hostTrust, membership);
      const stopAuditing = membership.onRefusal((each) => void trust.audit(auditOfGossip(each)));
      const stopWatching = await ports.unitWatch.watch((unit) => {
        recent.forget();
        bus.publish({ kind: "unit", unit });
      }, (unit) => loop.isWatching(unit));
      const stopWatchingPeers = peerAddresses.watch(() => {
        recent.forget();
        bus.publish({ kind: "unit", unit: undefined });
      });
      const maintenance = new Nudge();
      try {
        await Promise.all([
          loop.run(both),
          mirror.run(isolation, () => restore.check(), both),
          restore.run(both),
          runner.run(both),
          triggers.run(both),
          upkeep.run(both),
          membership.run(both),
          context.fence.run(both),
          tellRestart(ports, context, isolation, { end: signal, ended: both }),
          context.copies.run(both),
          context.summaries.prepare(clock, both),
          keepFailingOver(context, deployer, isolation, both),
          keepTellingAbsences(context, isolation, heartbeatBefore, both),
          runHeartbeat(context, isolation, maintenance, both),
          keepHouse(context, deployer, isolation, maintenance, both),
          keepBuiltIn(context, isolation, both),
          keepOwnWish(context, deployer, isolation, both),
          options.listen.names && keepNames(context, ports, options.listen.names, both),
          hostTrust && keepTrust(context, { keep }, isolation, both),
        ]);
      } finally {
        await context.lasting.detach();
        incoming.stop();
        exports.stop();
        stopWatchingPeers();
        stopFollowing?.();
        stopAuditing();
        await stopWatching();
      }
    },
    async close() {
      ended.abort();
      await membership.stop();
      await ports.pluginRuntime.close();
      await ports.renderer.close();
      await lock.release();
    },
  };
}
