import { commonNamespace } from "../base/mod.ts";
import { answerData } from "./answer_data.ts";
import { answerHosts } from "./answer_hosts.ts";
import { answerJobs } from "./answer_jobs.ts";
import { answerPackages } from "./answer_packages.ts";
import { answerServices } from "./answer_services.ts";
import { examineBackups } from "./features/data/backups/tell_backups.ts";
import { certificateMetrics } from "./features/security/certificates/certificate_metrics.ts";
import type { AgentPorts } from "./runtime/context/agent_ports.ts";
import type { Deployer } from "./engine/deploy/deployer.ts";
import { changeFolder, listFolders } from "./engine/deploy/folders.ts";
import type { Isolation } from "./runtime/fencing/isolation.ts";
import { type HostAdmin, tellCluster } from "./features/hosts/admin/mod.ts";
import { examine } from "./features/status/inspect/doctor.ts";
import { explainByName } from "./features/status/inspect/explain_by_name.ts";
import { findService } from "./features/status/inspect/found_service.ts";
import { listNamespaces } from "./features/status/inspect/list_namespaces.ts";
import { isWanted, readEvents } from "./features/status/inspect/read_events.ts";
import type { AgentStatus } from "./features/status/inspect/views.ts";
import { watchEvents } from "./features/status/inspect/watch_events.ts";
import { JobDesk } from "./features/tasks/jobs/job_desk.ts";
import type { PeerUseCases } from "./runtime/members/peers.ts";
import { MetricsDesk } from "./features/status/metrics/metrics_desk.ts";
import { findTargets } from "./features/status/metrics/targets.ts";
import { DataDesk } from "./features/data/moves/data_desk.ts";
import type { DataExports } from "./features/data/moves/data_exports.ts";
import type { MoveDesk } from "./features/data/moves/move_desk.ts";
import { whyUnnamed } from "./features/mesh/name_sources.ts";
import type { Loop } from "./engine/reconcile/loop.ts";
import type { ReconcileContext } from "./engine/reconcile/reconcile_context.ts";
import type { RunDesk } from "./features/tasks/runs/run_desk.ts";
import type { TrustDesk } from "./features/security/trust/mod.ts";
import { closedElsewhere } from "./services/state/ports_elsewhere.ts";
import { StoryDesk } from "./features/status/event_summaries/story_desk.ts";
import type { Upkeep } from "./upkeep.ts";
import type { UseCases } from "./use_cases.ts";

/** The parts of an agent that do what people ask. */
interface Parts {
  readonly deployer: Deployer;
  readonly isolation: Isolation;
  readonly loop: Pick<Loop, "hasReconciled">;
  readonly moves: MoveDesk;
  readonly exports: DataExports;
  readonly runs: RunDesk;
  readonly trust: TrustDesk;
  readonly upkeep: Upkeep;
  readonly admin: HostAdmin;
  /** Answers for this host what others are asked for theirs. */
  readonly here: () => PeerUseCases;
}

/** The use cases of one agent. Each reads the state at the moment of the call, or calls the part of the agent that does the work. */
export function agentUseCases(
  context: ReconcileContext,
  { deployer, isolation, loop, moves, exports, runs, trust, upkeep, admin, here }: Parts,
  ports: AgentPorts,
): UseCases {
  const dataDesk = new DataDesk(context, deployer, here);
  const { board } = upkeep;
  const metrics = new MetricsDesk(context, {
    isolation,
    gauges: ports.gauges,
    board: () => board.board(),
    backupAges: () => upkeep.backupAges(),
    certificates: (perService) => certificateMetrics(context, perService),
  });
  const stories = new StoryDesk(context);
  const services = answerServices(context, { deployer, isolation, loop, moves, runs });
  const hosts = answerHosts(context, admin, isolation);
  return {
    services,
    folders: {
      list: () => isolation.guard(() => listFolders(context.store)),
      change: (name, change) => isolation.guard(() => changeFolder(context.store, name, change)),
    },
    data: answerData(context, { desk: dataDesk, exports, isolation }),
    jobs: answerJobs(context, new JobDesk(context, ports.random), isolation),
    hosts,
    packages: answerPackages(context, ports.pluginRuntime, isolation),
    trust,
    ...upkeep.useCases(),
    status: () => statusOf(context, isolation),
    doctor: async () => [
      ...await examine(context, { isolation, ports, trust: trust.host }),
      ...isolation.problem ? [] : await examineBackups(context),
    ],
    cluster: () =>
      isolation.guard(async () =>
        tellCluster(context, {
          hosts: await hosts.list(),
          services: await services.list(),
          causes: await board.causes(),
        })
      ),
    board: () => board.board(),
    metrics: (options) => metrics.metrics(options),
    metricsTargets: (kind) => isolation.guard(() => findTargets(context, kind)),
    namespaces: () => isolation.guard(() => listNamespaces(context.store)),
    why: (name, namespace) =>
      isolation.guard(() =>
        explainByName(context, name, namespace, {
          refusals: (ref) => deployer.refusals(ref),
          data: (state) => dataDesk.list([state], state.ref),
          elsewhere: async (state) => {
            const { ref, graph } = state;
            if (graph === undefined) {
              return { copies: new Map(), openedBy: new Map(), problems: [] };
            }
            const found = await context.snapshots.elsewhere({ ref, ...graph.spec });
            const closed = await closedElsewhere(context, state, found.openedBy);
            return { ...found, problems: [...found.problems, ...closed] };
          },
          unnamed: (state) => whyUnnamed(context, state),
          runs: (state) => runs.notes(state),
          upkeep: (state) => upkeep.notes(state),
        })
      ),
    found: (name) => findService(context, name),
    events: (filter) => isolation.guard(() => readEvents(context, filter)),
    stories: (filter) => isolation.guard(() => stories.read(filter)),
    watchEvents: (filter, signal) =>
      watchEvents(context, (event) => isWanted(event, filter), signal, filter.after),
  };
}

/** Uses only what the agent has in memory, so that it works while the shared state does not answer. */
async function statusOf(
  { options, host, cluster, catalog }: ReconcileContext,
  { problem: isolated }: Isolation,
): Promise<AgentStatus> {
  const plugins = isolated ? [] : (await catalog.current(commonNamespace)).all;
  return {
    version: options.version,
    host,
    cluster: { id: cluster.id, name: cluster.name, mode: cluster.mode },
    state: options.state,
    systemd: options.systemd,
    ...(isolated && { isolated }),
    plugins: plugins.map(({ manifest: { name, version }, digest }) => ({
      name,
      version,
      digest,
    })),
  };
}
