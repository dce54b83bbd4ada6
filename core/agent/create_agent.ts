import type { HeldLock } from "../ports/mod.ts";
import type { Agent } from "./agent.ts";
import type { Feature } from "./engine/feature.ts";
import { createKernel, installHooks } from "./engine/mod.ts";
import { ReconcileQueue } from "./engine/reconcile/reconcile_queue.ts";
import { driftController } from "./engine/reconcile/drift.ts";
import { enterCluster } from "./enter_cluster.ts";
import { confinementFeature } from "./features/confinement/mod.ts";
import { dataFeature } from "./features/data/mod.ts";
import { factsFeature } from "./features/facts/mod.ts";
import { imagesFeature } from "./features/images/mod.ts";
import { lockHost } from "./features/hosts/enrollment/lock_host.ts";
import { hostsFeature } from "./features/hosts/mod.ts";
import type { CreateSocketServer } from "./features/mesh/mesh_sockets.ts";
import { meshFeature } from "./features/mesh/mod.ts";
import { pathFeature } from "./features/path/mod.ts";
import { recoveryFeature } from "./features/recovery/mod.ts";
import { referencesFeature } from "./features/references/mod.ts";
import { securityFeature } from "./features/security/mod.ts";
import type { HostTrust } from "./features/security/trust/host_trust.ts";
import { shareFeature } from "./features/share/mod.ts";
import { findExec } from "./features/status/inspect/attach_commands.ts";
import { attachAnywhere } from "./features/status/inspect/remote_commands.ts";
import { statusFeature } from "./features/status/mod.ts";
import { tasksFeature } from "./features/tasks/mod.ts";
import { usersFeature } from "./features/users/mod.ts";
import { kernelHandlers, kernelPeerHandlers, mergeHandlers } from "./operations.ts";
import type { AgentOptions, AgentPorts } from "./runtime/context/agent_ports.ts";
import { ControllerRunner } from "./runtime/controllers/controller_runner.ts";
import { heartbeatController } from "./runtime/fencing/heartbeat_controller.ts";
import { announceRestart } from "./runtime/fencing/announce_restart.ts";
import type { GossipMembership } from "./runtime/members/gossip_membership.ts";
import { claimReviewController, listenersController } from "./services/claims/claim_controllers.ts";
import { builtInController } from "./services/packages/built_in.ts";
import { pruneController } from "./services/packages/package_pruner.ts";
import type { Language } from "./services/packages/language.ts";
import { createServicesContext } from "./services/services_context.ts";
import { sitesFeature } from "./features/sites/mod.ts";
import { WriteGate } from "../store/mod.ts";
import { stateMoveFeature } from "./features/state_move/mod.ts";
import { usageFeature } from "./features/usage/mod.ts";
import { createSitesContext } from "./features/sites/sites_context.ts";

/** The agent's options, with the host's trust material and the server for mesh sockets. A simulation has neither. */
type TrustedOptions = AgentOptions & {
  readonly trust?: HostTrust;
  readonly doors?: CreateSocketServer;
};

/**
 * Creates an agent on the given ports. Fails without changing anything if the state is missing, empty, read-only, of another cluster
 * or of a newer format, or if another agent runs for the same host. On a copy of another machine, also stops the local units.
 *
 * @param held The host's lock, if the caller has already taken it with `lockHost`. The agent releases it.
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
  ungated: AgentPorts,
  requested: TrustedOptions,
  language: Language,
  lock: HeldLock,
): Promise<Agent> {
  const gate = new WriteGate(ungated.clock, ungated.stateFiles);
  const ports = { ...ungated, stateFiles: gate.files };
  const entered = await enterCluster(ports, requested);
  const { membership, admitted, heartbeatBefore, publishHost } = entered;
  const kernel = createKernel(createServicesContext(entered.context, language), ports, entered);
  const queue = new ReconcileQueue(kernel, kernel.deployer);

  const sitesContext = createSitesContext(kernel);
  const security = await securityFeature(sitesContext, requested.trust, membership);
  const data = await dataFeature(kernel, {
    openSecret: security.openSecret,
    inside: ({ ref }, instance, argv) => findExec(kernel, ref, instance, argv, { here: true }),
  });
  const tasks = tasksFeature(kernel);
  const mesh = meshFeature(kernel, { ...requested, audit: (entry) => security.trust.audit(entry) });
  const hosts = await hostsFeature(kernel, { data, security, admitted, heartbeatBefore });
  const recovery = await recoveryFeature(
    kernel,
    () =>
      publishHost().then(() => data.context.setAsideStore.publish()).then(() =>
        data.context.keptStore.refresh()
      ).then(() => kernel.pathFaults.republish()),
  );
  const facts = factsFeature(kernel, entered.publishRoutes);
  // Hooks run in this order, and status lines appear in this order.
  const reporting = [
    shareFeature(kernel),
    recovery,
    mesh,
    tasks,
    data,
    security,
    hosts,
    facts,
    imagesFeature(kernel),
    usageFeature(kernel),
    pathFeature(sitesContext),
  ] as const;
  const stateMove = stateMoveFeature(kernel, { gate, ports: ungated, writer: entered.writer });
  const sites = sitesFeature(sitesContext);
  const sources = [sites, ...reporting].flatMap((each: Feature) => each.status ?? []);
  const features = [
    // A refused site must end a deploy before the deploy has changed a secret.
    sites,
    referencesFeature(kernel),
    ...reporting,
    stateMove,
    confinementFeature(kernel, security.status.doctor),
    statusFeature(sitesContext, { data, security, sources, loop: queue }),
  ] as const;
  // Accounts must exist before other features give files to them.
  installHooks(kernel, [usersFeature(kernel), ...features]);

  return {
    membership,
    handlers: mergeHandlers([...kernelHandlers(kernel), ...features] as const, "handlers"),
    peer: { ...kernelPeerHandlers(kernel, features), ...mergeHandlers(features, "peerHandlers") },
    mesh: mesh.mesh,
    state: kernel.options.state,
    mustRestart: () => stateMove.hasMoved() || facts.mustRestart(),
    apiBefore: entered.apiBefore,
    async announce({ api }) {
      await publishHost(api);
      membership.announce(api);
    },
    attach: (command, terminal) => attachAnywhere(ports, command, terminal),
    async run(signal) {
      await runAgent(kernel, { queue, membership, features }, signal);
      await hosts.quarantineIfDuplicate();
    },
    async close() {
      kernel.shutdown.abort();
      await membership.stop();
      await ports.pluginRuntime.close();
      await ports.renderer.close();
      await lock.release();
    },
  };
}

async function runAgent(
  kernel: ReturnType<typeof createKernel>,
  { queue, membership, features }: {
    readonly queue: ReconcileQueue;
    readonly membership: GossipMembership;
    readonly features: readonly Feature[];
  },
  signal: AbortSignal,
): Promise<void> {
  const { bus, peerAddresses, ports, shutdown } = kernel;
  if (signal.aborted) shutdown.abort();
  signal.addEventListener("abort", () => shutdown.abort(), { once: true });
  const subscriptions = features.flatMap((each) => each.subscribe?.() ?? []);
  const stopWatchingUnits = await ports.unitWatch.watch(
    (unit) => bus.publish({ kind: "unit", unit }),
    (unit) => queue.isWatching(unit),
  );
  const controllers = [
    heartbeatController(kernel),
    ...membership.controllers(),
    ...queue.controllers(),
    ...kernel.rollouts.controllers(),
    peerAddresses.controller(() => bus.requestReconcile("all", "peer-addresses")),
    kernel.summaries.controller(),
    builtInController(kernel),
    pruneController(kernel),
    listenersController(kernel),
    claimReviewController(kernel, kernel.deployer),
    driftController(kernel, kernel.hostChecks, ports.packetPath),
    ...features.flatMap((each) => each.controllers ?? []),
  ];
  try {
    await Promise.all([
      new ControllerRunner(kernel).run(controllers, shutdown.signal),
      // The fence is a watchdog, so it has a timer of its own and depends on nothing that could delay it.
      kernel.fence.run(shutdown.signal),
      announceRestart(kernel, ports.isRestart, signal),
    ]);
  } finally {
    await kernel.backgroundCommands.detach();
    for (const unsubscribe of subscriptions) unsubscribe();
    await stopWatchingUnits();
  }
}
