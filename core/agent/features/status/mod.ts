/**
 * Status: everything that reports on the cluster without changing it. That is `why`, `doctor`, logs and events (`inspect/`), the cluster
 * overview (`overview/`), event summaries, metrics and alerts. Other features contribute through their `StatusSource`.
 */

import { commonNamespace, type ServiceRef } from "../../../base/mod.ts";
import type { Feature, StatusSource } from "../../engine/feature.ts";
import { HookChain } from "../../engine/hook_chain.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { FoundElsewhere } from "../../services/items/built_item.ts";
import { closedElsewhere } from "../../services/state/ports_elsewhere.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { DataFeature } from "../data/mod.ts";
import { listHosts } from "../hosts/admin/list_hosts.ts";
import { tellCluster } from "../hosts/admin/tell_cluster.ts";
import { withoutRebooting } from "../hosts/reboots/round.ts";
import type { SecurityFeature } from "../security/mod.ts";
import { AlertDesk } from "./alerts/alert_desk.ts";
import { AlertKeeper } from "./alerts/alert_keeper.ts";
import type { AlertUseCases } from "./alerts/views.ts";
import { StoryDesk } from "./event_summaries/story_desk.ts";
import type { StoryFilter } from "./event_summaries/views.ts";
import { examine } from "./inspect/doctor.ts";
import { explainByName } from "./inspect/explain_by_name.ts";
import { findService } from "./inspect/found_service.ts";
import { listNamespaces } from "./inspect/list_namespaces.ts";
import { isWanted, readEvents } from "./inspect/read_events.ts";
import type { AgentStatus, EventFilter } from "./inspect/views.ts";
import { watchEvents } from "./inspect/watch_events.ts";
import { MetricsDesk, type MetricsOptions } from "./metrics/metrics_desk.ts";
import { findTargets, type TargetKind } from "./metrics/targets.ts";
import { BoardDesk } from "./overview/board_desk.ts";

interface StatusParts {
  readonly data: DataFeature;
  readonly security: SecurityFeature;
  readonly sources: readonly StatusSource[];
}

export function statusFeature(kernel: Kernel, { data, security, sources }: StatusParts) {
  const { deployer, heartbeat, isolation, ports, store, summaries } = kernel;
  const refusals = (ref: ServiceRef) => deployer.refusals(ref);
  const board = new BoardDesk(kernel, {
    guard: (work) => isolation.guard(work),
    isolated: () => isolation.problem,
    unwritten: () => heartbeat.problem,
    refusals,
  });
  const causes = async () => withoutRebooting(kernel, await board.causes());
  const keeper = new AlertKeeper(kernel, {
    isolation,
    http: ports.http,
    causes,
    openSecret: security.openSecret,
  });
  const alerts = new AlertDesk(kernel, keeper);
  const metrics = new MetricsDesk(kernel, {
    gauges: ports.gauges,
    board: () => board.board(),
    sources,
  });
  const stories = new StoryDesk(kernel);
  const elsewhere = (state: ServiceState) => findRemoteNodes(kernel, state);
  return {
    controllers: [keeper.controller()],
    handlers: {
      alerts: isolation.guardAll<AlertUseCases>({
        list: () => alerts.list(),
        add: (receiver) => alerts.add(receiver),
        remove: (name) => alerts.remove(name),
        test: (name) => alerts.test(name),
      }),
      status: () => agentStatus(kernel),
      async doctor() {
        const findings = await examine(data.context, {
          isolation,
          ports,
          trust: security.trust.host,
        });
        const others = isolation.problem ? [] : await new HookChain(sources).run("doctor");
        return [...findings, ...others.flat()];
      },
      board: () => board.board(),
      metrics: (options: MetricsOptions) => metrics.metrics(options),
      found: (name: string) => findService(kernel, name),
      watchEvents: (filter: EventFilter, signal: AbortSignal) =>
        watchEvents(kernel, (event) => isWanted(event, filter), signal, filter.after),
      cluster: () =>
        isolation.guard(async () =>
          tellCluster(kernel, {
            hosts: await listHosts(kernel),
            services: (await summaries.all()).map(({ view }) => view),
            causes: await board.causes(),
          })
        ),
      ...isolation.guardAll({
        metricsTargets: (kind: TargetKind) => findTargets(kernel, kind),
        namespaces: () => listNamespaces(store),
        why: (name: string, namespace: string) =>
          explainByName(kernel, name, namespace, {
            refusals,
            data: data.locate,
            elsewhere,
            features: sources,
          }),
        events: (filter: EventFilter) => readEvents(kernel, filter),
        stories: (filter: StoryFilter) => stories.read(filter),
      }),
    },
    peerRequests: { look: () => keeper.look(), state: () => keeper.standing() },
  } satisfies Feature;
}

async function findRemoteNodes(kernel: Kernel, state: ServiceState): Promise<FoundElsewhere> {
  const { ref, graph } = state;
  if (graph === undefined) return { copies: new Map(), openedBy: new Map(), problems: [] };
  const found = await kernel.snapshots.elsewhere({ ref, ...graph.spec });
  const closed = await closedElsewhere(kernel, state, found.openedBy);
  return { ...found, problems: [...found.problems, ...closed] };
}

/** Works while shared storage is unreachable. */
async function agentStatus(
  { options, host, cluster, catalog, isolation }: Kernel,
): Promise<AgentStatus> {
  const isolated = isolation.problem;
  const plugins = isolated ? [] : (await catalog.current(commonNamespace)).all;
  return {
    version: options.version,
    host,
    cluster: { id: cluster.id, name: cluster.name, mode: cluster.mode },
    state: options.state,
    systemd: options.systemd,
    ...(isolated && { isolated }),
    plugins: plugins.map(({ manifest: { name, version }, digest }) => ({ name, version, digest })),
  };
}
