/** API operations that report on the cluster, and those on alert receivers. */

import * as z from "zod";
import {
  commonNamespace,
  coversNamespace,
  defaultNamespace,
  isLimitable,
  type ServiceRef,
} from "../../../base/mod.ts";
import type { PackageRef, StateEvent, Store } from "../../../store/mod.ts";
import type { StatusSource } from "../../engine/feature.ts";
import { HookChain } from "../../engine/hook_chain.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { ReconcileQueue } from "../../engine/reconcile/reconcile_queue.ts";
import { viewServices } from "../../engine/status/service_status.ts";
import {
  bindMethods,
  type CallContext,
  operationFactory,
  refOf,
} from "../../runtime/api/operation.ts";
import {
  dnsLabel,
  jsonObject,
  namePath,
  repeatable,
  type ServiceFilter,
  servicePath,
  serviceQuery,
} from "../../runtime/api/schemas.ts";
import { type Progress, progress } from "../../runtime/context/progress.ts";
import type { ExecOptions, LogOptions } from "../../runtime/members/attach.ts";
import type { ExternalNodes } from "../../services/items/built_item.ts";
import { clusterOverview, doctorFinding } from "../../services/overview/views.ts";
import { closedExternalPorts } from "../../services/state/external_ports.ts";
import { hideValues, hideValuesWithInputs } from "../../services/state/hidden_inputs.ts";
import { readNamedServices } from "../../services/state/read_services.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { connectionView, instanceView } from "../../services/state/views.ts";
import type { DataFeature } from "../data/mod.ts";
import { examineDuplicates } from "../hosts/identity/duplicate_findings.ts";
import { findOutdatedHosts, outdatedKeysFinding } from "../security/trust/outdated_keys.ts";
import { listHosts } from "../hosts/admin/list_hosts.ts";
import { buildClusterStatus } from "../hosts/admin/cluster_status.ts";
import { clusterStatus } from "../hosts/admin/views.ts";
import type { SecurityFeature } from "../security/mod.ts";
import { AlertHandler } from "./alerts/alert_handler.ts";
import type { AlertController } from "./alerts/alert_controller.ts";
import { receiver, receiverView } from "./alerts/views.ts";
import { EventSummaryHandler } from "./event_summaries/event_summary_handler.ts";
import { eventSummary, type EventSummaryFilter } from "./event_summaries/views.ts";
import { findExec } from "./inspect/attach_commands.ts";
import { explainIsolation } from "./inspect/explain_isolation.ts";
import { readConnections } from "./inspect/external_connections.ts";
import { examine } from "./inspect/doctor.ts";
import { explainByName } from "./inspect/explain_by_name.ts";
import { findLogs } from "./inspect/find_logs.ts";
import { follow } from "./inspect/follow.ts";
import { findService } from "./inspect/found_service.ts";
import { readOutputs, showInstances, showService } from "./inspect/service_detail.ts";
import { readOptions } from "./inspect/service_options.ts";
import {
  type AgentStatus,
  agentStatus,
  type EventFilter,
  explanation,
  foundService,
  logLine,
  type NamespaceView,
  namespaceView,
  type ServiceDetail,
  serviceDetail,
  serviceOptions,
  stateEvent,
} from "./inspect/views.ts";
import { hideEventValues } from "./inspect/visible_events.ts";
import { readEvents, watchFilteredEvents } from "./inspect/watch_events.ts";
import { MetricsHandler, type MetricsOptions } from "./metrics/metrics_handler.ts";
import { findTargets, metricsTargets, type TargetKind } from "./metrics/targets.ts";
import type { OverviewHandler } from "./overview/overview_handler.ts";
import { findBuildLogs } from "./inspect/build_logs.ts";
import { findSiteLogs } from "./inspect/site_logs.ts";
import { findForward, type ForwardRequest } from "./inspect/forward_target.ts";
import { pressureNotes } from "./pressure/pressure_notes.ts";
import type { SitesContext } from "../sites/sites_context.ts";

export interface StatusDependencies {
  readonly data: DataFeature;
  readonly security: SecurityFeature;
  readonly sources: readonly StatusSource[];
  readonly loop: Pick<ReconcileQueue, "hasReconciled">;
}

/** Handlers outside `guardAll` also work while shared storage is unreachable. */
export function statusHandlers(
  kernel: SitesContext,
  { data, security, sources, loop }: StatusDependencies,
  overview: OverviewHandler,
  alertController: AlertController,
) {
  const alerts = new AlertHandler(kernel, alertController);
  const metrics = new MetricsHandler(kernel, (namespaces) => overview.board(namespaces), sources);
  const eventSummaries = new EventSummaryHandler(kernel);
  const { deployer, isolation, store, summaries } = kernel;
  return {
    services: {
      follow: (
        ref: ServiceRef,
        generation: number,
        signal: AbortSignal,
        withRows?: boolean,
      ): AsyncIterable<Progress> => follow(kernel, loop, { ref, generation, withRows }, signal),
      ...isolation.guardAll({
        get: (ref: ServiceRef) => showService(kernel, ref),
        outputs: (ref: ServiceRef) => readOutputs(kernel, ref),
        options: (ref: ServiceRef) => readOptions(kernel, ref),
        instances: async (filter: ServiceFilter) =>
          showInstances(kernel, await readNamedServices(kernel, filter), filter),
        async connections(filter: ServiceFilter) {
          const states = await readNamedServices(kernel, filter);
          return (await Promise.all(states.map((each) => readConnections(kernel, each)))).flat();
        },
        logs: (ref: ServiceRef, instance: string | undefined, options: LogOptions) =>
          (options.build ? findBuildLogs : options.site === undefined ? findLogs : findSiteLogs)(
            kernel,
            ref,
            instance,
            options,
          ),
        exec: (ref: ServiceRef, instance: string, argv: readonly string[], options?: ExecOptions) =>
          findExec(kernel, ref, instance, argv, options),
        forward: (ref: ServiceRef, request: ForwardRequest) => findForward(kernel, ref, request),
      }),
    },
    alerts: isolation.guardAll(bindMethods(alerts, "list", "add", "remove", "test")),
    status: () => readAgentStatus(kernel),
    async doctor() {
      const findings = await examine(data.context, kernel, security.trust.host);
      const others = await new HookChain(sources).run(
        isolation.problem ? "isolatedDoctor" : "doctor",
      );
      return [...findings, ...others.flat()];
    },
    board: (namespaces?: readonly string[]) => overview.board(namespaces),
    metrics: (options: MetricsOptions) => metrics.metrics(options),
    found: (name: string) => findService(kernel, kernel.hostChecks, name),
    watchEvents: (filter: EventFilter, signal: AbortSignal): AsyncIterable<StateEvent> =>
      watchFilteredEvents(kernel, filter, signal),
    ...isolation.guardAll({
      cluster: async (namespaces?: readonly string[]) =>
        buildClusterStatus(kernel, {
          hosts: await listHosts(kernel, namespaces),
          services: (await viewServices(kernel, await summaries.all()))
            .filter(({ ref }) => coversNamespace({ namespaces }, ref.namespace)),
          causes: await overview.causes(namespaces),
          identities: [
            ...await examineDuplicates(kernel.store),
            ...(await findOutdatedHosts(kernel, security.trust.host)).map(outdatedKeysFinding),
          ],
        }),
      metricsTargets: (kind: TargetKind) => findTargets(kernel, kind),
      namespaces: () => listNamespaces(store),
      why: (name: string, namespace: string) =>
        explainByName(kernel, name, namespace, {
          placementFailures: (ref) => deployer.placementFailures(ref),
          data: data.locate,
          externalNodes: (state) => findRemoteNodes(kernel, state),
          features: [...sources, pressureNotes(kernel)],
        }),
      events: (filter: EventFilter) => readEvents(kernel, filter),
      stories: (filter: EventSummaryFilter) => eventSummaries.read(filter),
    }),
  };
}

async function findRemoteNodes(kernel: Kernel, state: ServiceState): Promise<ExternalNodes> {
  const { ref, graph } = state;
  if (graph === undefined) return { copies: new Map(), openedBy: new Map(), problems: [] };
  const found = await kernel.snapshots.elsewhere({ ref, ...graph.spec });
  const closed = await closedExternalPorts(kernel, state, found.openedBy);
  return { ...found, problems: [...found.problems, ...closed] };
}

async function readAgentStatus(
  { options, host, cluster, catalog, isolation, membership, stateLocation }: Kernel,
): Promise<AgentStatus> {
  const isolated = explainIsolation({ host, isolation, membership });
  const { hosts: servers, needed } = stateLocation;
  const plugins = isolated ? [] : (await catalog.current(commonNamespace)).all;
  return {
    version: options.version,
    host,
    cluster: { id: cluster.id, name: cluster.name, mode: cluster.mode },
    state: options.state,
    systemd: options.systemd,
    ...(isolated && {
      isolated,
      members: membership.list().map(({ id, gossip }) => ({
        name: id,
        gossip,
        storesState: servers.includes(id),
      })),
    }),
    ...(needed.length > 0 && { stateHosts: needed }),
    plugins: plugins.map(({ manifest: { name, version }, digest }) => ({ name, version, digest })),
  };
}

/** Combines a query's `namespace` and `service` into a `ref`. A limited context's default is its first namespace. */
function toFilter<Query extends ServiceFilter>(
  { namespace, service, ...query }: Query,
  { contextRole, namespaces }: CallContext,
) {
  // Deployers and readers get values from the history, which checks their rights for each service.
  const rest = {
    ...query,
    ...(contextRole !== "admin" && { hidesValues: true }),
    ...(namespaces && { namespaces }),
  };
  return service !== undefined
    ? { ...rest, ref: { namespace: namespace ?? namespaces?.[0] ?? defaultNamespace, service } }
    : { ...rest, namespace };
}

function describeCaller(
  { role, contextRole, namespaces }: CallContext,
  deploysIn?: readonly string[],
): Pick<AgentStatus, "context"> & Pick<CallContext, "role"> {
  return isLimitable(contextRole)
    ? { role, context: { role: contextRole, namespaces, deploysIn } }
    : { role };
}

function hideServiceInputs({ inputs, outputs, ...detail }: ServiceDetail): ServiceDetail {
  return { ...detail, inputs: hideValues(inputs), outputs: hideValuesWithInputs(outputs, inputs) };
}

const eventQuery = serviceQuery.extend({
  item: z.string().optional(),
  limit: z.coerce.number().int().min(0).max(10_000).optional(),
  after: z.string().optional(),
});

/** Rows or columns. If a request has both, the command gets a terminal. The maximum equals `terminalSizeMax` of the API server. */
const terminalSize = z.coerce.number().int().min(1).max(10_000);

const operation = operationFactory<ReturnType<typeof statusHandlers>>();

export const statusOperations = {
  status: operation({
    access: { role: "viewer", scope: "shared" },
    response: agentStatus,
    handle: async (agent, _, call) => ({ ...await agent.status(), ...describeCaller(call) }),
  }),
  doctor: operation({
    access: { role: "viewer", scope: "cluster" },
    response: z.array(doctorFinding),
    handle: (agent) => agent.doctor(),
  }),
  why: operation({
    access: { role: "viewer", scope: "namespace" },
    path: z.strictObject({ namespace: dnsLabel, name: z.string() }),
    response: explanation,
    hideInputs: (answer) => ({ ...answer, events: answer.events.map(hideEventValues) }),
    handle: (agent, { path }) => agent.why(path.name, path.namespace),
  }),
  found: operation({
    access: { role: "admin" },
    path: z.strictObject({ name: z.string().max(255) }),
    response: foundService,
    handle: (agent, { path }) => agent.found(path.name),
  }),
  service: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    response: serviceDetail,
    hideInputs: hideServiceInputs,
    handle: (agent, { path }) => agent.services.get(refOf(path)),
  }),
  options: operation({
    access: { role: "reader", scope: "namespace" },
    path: servicePath,
    response: serviceOptions,
    handle: (agent, { path }) => agent.services.options(refOf(path)),
  }),
  outputs: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    response: jsonObject,
    handle: async (agent, { path }, call) =>
      await call.seesValues(path)
        ? await agent.services.outputs(refOf(path))
        : hideServiceInputs(await agent.services.get(refOf(path))).outputs,
  }),
  follow: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    query: z.strictObject({
      generation: z.coerce.number().int().min(0),
      /** Also sends the progress of each build, job and replica. */
      rows: z.stringbool().optional(),
    }),
    response: progress,
    stream: (agent, { path, query }, signal) =>
      agent.services.follow(refOf(path), query.generation, signal, query.rows),
  }),
  logs: operation({
    access: { role: "viewer", scope: "namespace" },
    path: servicePath,
    query: z.strictObject({
      instance: z.string().optional(),
      lines: z.coerce.number().int().min(0).max(100_000).optional(),
      since: z.iso.datetime({ offset: true }).optional(),
      follow: z.stringbool().optional(),
      run: z.coerce.number().int().min(1).optional(),
      /** The access log of one of the service's sites, or of any site if the service is a front. */
      site: z.string().max(512).optional(),
      /** The output of the last build of each node. */
      build: z.stringbool().optional(),
      /** Omits the messages of systemd and podman. */
      own: z.stringbool().optional(),
      here: z.stringbool().optional(),
      after: z.string().max(16_384).optional(),
    }),
    response: logLine,
  }),
  exec: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    query: z.strictObject({
      instance: z.string(),
      argv: repeatable,
      /** Runs the command in a new container or process with the settings of the instance. */
      oneOff: z.stringbool().optional(),
      here: z.stringbool().optional(),
      rows: terminalSize.optional(),
      columns: terminalSize.optional(),
      term: z.string().regex(/^[\w+.-]{1,64}$/, "is not the name of a terminal").optional(),
    }),
    response: z.never(),
  }),
  forward: operation({
    access: { role: "deployer", scope: "namespace" },
    path: servicePath,
    query: z.strictObject({
      instance: z.string(),
      port: z.coerce.number().int().min(1).max(65_535),
      here: z.stringbool().optional(),
    }),
    response: z.never(),
  }),
  instances: operation({
    access: { role: "viewer", scope: "list" },
    query: serviceQuery,
    response: z.array(instanceView),
    handle: (agent, { query }) => agent.services.instances(query),
  }),
  connections: operation({
    access: { role: "viewer", scope: "list" },
    query: serviceQuery,
    response: z.array(connectionView),
    handle: (agent, { query }) => agent.services.connections(query),
  }),
  cluster: operation({
    access: { role: "viewer", scope: "filtered" },
    response: clusterStatus,
    handle: (agent, _, { namespaces }) => agent.cluster(namespaces),
  }),
  board: operation({
    access: { role: "viewer", scope: "filtered" },
    response: clusterOverview,
    async handle(agent, _, call) {
      const board = await agent.board(call.namespaces);
      if (call.contextRole !== "deployer" || board.isolated) {
        return { ...board, ...describeCaller(call) };
      }
      const deploysIn: string[] = [];
      for (
        const each of new Set(board.services.map(({ namespace }) => namespace ?? defaultNamespace))
      ) {
        if (await call.may("deployer", each)) deploysIn.push(each);
      }
      return { ...board, ...describeCaller(call, deploysIn) };
    },
  }),
  metrics: operation({
    access: { role: "metrics", scope: "filtered" },
    query: z.strictObject({ services: z.stringbool().optional() }),
    response: z.string(),
  }),
  metricsTargets: operation({
    access: { role: "metrics", scope: "filtered" },
    query: z.strictObject({ of: z.enum(["services", "agents"]).optional() }),
    response: z.array(metricsTargets),
    handle: async (agent, { query }, call) =>
      (await agent.metricsTargets(query.of ?? "services")).filter(({ labels }) =>
        query.of === "agents" || coversNamespace(call, labels.namespace)
      ),
  }),
  namespaces: operation({
    access: { role: "viewer", scope: "filtered" },
    response: z.array(namespaceView),
    handle: async (agent, _, call) =>
      (await agent.namespaces()).filter(({ name }) => coversNamespace(call, name)),
  }),
  events: operation({
    access: { role: "viewer", scope: "filtered" },
    query: eventQuery,
    response: z.array(stateEvent),
    handle: (agent, { query }, call) => agent.events(toFilter(query, call)),
  }),
  watchEvents: operation({
    access: { role: "viewer", scope: "filtered" },
    query: eventQuery,
    response: stateEvent,
    stream: (agent, { query }, signal, call) => agent.watchEvents(toFilter(query, call), signal),
  }),
  stories: operation({
    access: { role: "viewer", scope: "filtered" },
    query: serviceQuery.extend({
      host: dnsLabel.optional(),
      after: z.iso.datetime({ offset: true }).optional(),
      limit: z.coerce.number().int().min(0).max(1_000).optional(),
    }),
    response: z.array(eventSummary),
    handle: (agent, { query }, call) => agent.stories(toFilter(query, call)),
  }),
  receivers: operation({
    access: { role: "admin" },
    response: z.array(receiverView),
    handle: ({ alerts }) => alerts.list(),
  }),
  addReceiver: operation({
    access: { role: "admin" },
    path: namePath,
    body: receiver,
    response: receiverView,
    handle: ({ alerts }, { path, body }) => alerts.add({ ...path, ...body }),
  }),
  removeReceiver: operation({
    access: { role: "admin" },
    path: namePath,
    response: z.null(),
    handle: ({ alerts }, { path }) => alerts.remove(path.name).then(() => null),
  }),
  testReceiver: operation({
    access: { role: "admin" },
    path: namePath,
    response: z.null(),
    handle: ({ alerts }, { path }) => alerts.test(path.name).then(() => null),
  }),
};

async function listNamespaces(store: Store): Promise<NamespaceView[]> {
  const views: NamespaceView[] = [];
  for (const name of await store.namespaces()) {
    const count = async (kind: PackageRef["kind"]) =>
      new Set((await store.packages.list(name, kind)).map((each) => each.name)).size;
    views.push({
      name,
      services: (await store.services(name)).length,
      templates: await count("template"),
      profiles: await count("profile"),
      plugins: await count("plugin"),
    });
  }
  return views;
}
