/** The entry point of `why`. This folder also implements `doctor`, logs, exec, event queries and deploy progress. */
import {
  formatServiceRef,
  type Message,
  messageOf,
  type Problem,
  Redactor,
  type ServiceRef,
} from "../../../../base/mod.ts";
import { isAbout, resolvePart } from "../../../../plan/mod.ts";
import type { StatusSource } from "../../../engine/feature.ts";
import { HookChain } from "../../../engine/hook_chain.ts";
import { readServiceStatus } from "../../../engine/status/service_status.ts";
import type { MembersContext } from "../../../runtime/members/members_context.ts";
import { readRemovedData } from "../../../services/data/removed_data.ts";
import type { ExternalNodes } from "../../../services/items/built_item.ts";
import { checkSites } from "../../sites/check_sites.ts";
import { frontWarnings } from "../../sites/front_warnings.ts";
import { explainOutdatedSecrets } from "../../../services/state/outdated_secrets.ts";
import { readServices } from "../../../services/state/read_services.ts";
import { readSecretInputs } from "../../../services/state/secret_inputs.ts";
import {
  isAsWanted,
  readServiceStates,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { scriptCauses } from "../../../services/status/script_causes.ts";
import {
  causeOf,
  describeCause,
  isTraced,
  mainCause,
  type ServiceStatus,
} from "../../../services/status/service_cause.ts";
import type { DataView } from "../../data/moves/requests.ts";
import { dataNotes } from "./data_notes.ts";
import { describeProblem, explain, explainPlacementFailure } from "./explain.ts";
import { explainConnection, findConnection } from "./explain_connection.ts";
import { explainExternalConnection, viewExternalConnections } from "./external_connections.ts";
import { findSubject, type Subject } from "./find_subject.ts";
import { mergeDuplicateEvents } from "./merge_events.ts";
import { renderExplanation } from "./render_explanation.ts";
import type { Explanation } from "./views.ts";
import type { SitesContext } from "../../sites/sites_context.ts";

const eventsShown = 10;
/** More events are read than shown, because duplicates are merged. */
const eventsRead = 200;

interface Sources {
  /** Returns the reasons why a service's instances cannot be placed on another host. */
  readonly placementFailures: (ref: ServiceRef) => Promise<readonly Problem[]>;
  readonly data: (state: ServiceState) => Promise<DataView[]>;
  /** Resolves the nodes of other services that a service refers to. */
  readonly externalNodes: (state: ServiceState) => Promise<ExternalNodes>;
  readonly features: readonly StatusSource[];
}

/** Implements `why`: explains the service, instance or connection with the given name. */
export async function explainByName(
  context: SitesContext,
  name: string,
  namespace: string,
  sources: Sources,
): Promise<Explanation> {
  const states = await readCandidates(context, name, namespace);
  const secrets = await Promise.all(states.map((each) => readSecretInputs(context.store, each)));
  return new Redactor(secrets.flat()).view(await explainAmong(context, name, states, sources));
}

async function explainAmong(
  context: SitesContext,
  name: string,
  states: readonly ServiceState[],
  { placementFailures, data, externalNodes, features }: Sources,
): Promise<Explanation> {
  const unplaced = await explainUnplaced(name, states, placementFailures);
  if (unplaced) return unplaced;
  const connection = findConnection(name, states);
  if (connection) {
    const { state, link: { source } } = connection;
    return renderExplanation(
      explainConnection(connection, await eventsOf(context, state, source.id)),
      state,
    );
  }
  for (const state of name.includes(".") ? states : []) {
    const explained = explainExternalConnection(name, state, await externalNodes(state));
    if (explained) return renderExplanation(explained, state);
  }
  const subject = findSubject(name, states);
  const { ref } = subject.state;
  const item = subject.kind === "instance" ? subject.instance.id : undefined;
  const events = await eventsOf(context, subject.state, item);
  const placementFailure = subject.kind === "service" || await mustLeaveHost(context, subject)
    ? await placementFailures(ref)
    : [];
  const removed = await readRemovedData(context.store, subject.state, () => true);
  const notes = dataNotes(subject.state, await data(subject.state), removed, item);
  const checked = subject.kind === "service"
    ? await checkedStatus(context, subject.state)
    : undefined;
  const added = checked ? await new HookChain(features).run("why", subject.state) : [];
  const base = explain(subject, events, placementFailure, notes, checked?.status);
  const causes = checked?.status.causes.filter((each) => !isTraced(each)) ??
    scriptCauses(subject.state, item);
  const secrets = await explainOutdatedSecrets(subject.state, context.store, item);
  const main = mainCause(checked?.status ?? { causes });
  const fix = added.find((each) => each.preferredFix)?.preferredFix ??
    (main && messageOf(main, "fix")) ?? base.fix ??
    added.find((each) => each.fix)?.fix ?? secrets.fix ??
    (causes[0] && messageOf(causes[0], "fix"));
  const lines = [
    ...base.lines,
    ...causes.map(describeCause),
    ...secrets.lines,
    ...checked?.lines ?? [],
    ...added.flatMap((each) => each.lines),
  ];
  const others = await externalNodes(subject.state);
  const waitsFor = [...base.waitsFor ?? [], ...externalDependencies(subject, others)];
  const { problems } = others;
  const missing = problems.filter((each) => concerns(each, subject));
  const explained = {
    ...base,
    lines,
    ...(fix !== undefined && { fix }),
    ...(waitsFor.length > 0 && { waitsFor }),
  };
  const shown = lines.join().toLowerCase();
  const more = missing.map(describeProblem).filter((each) =>
    !shown.includes(String(each).toLowerCase())
  );
  const all = {
    ...explained,
    lines: [...lines, ...more],
    ...(missing.length > 0 && { fix: messageOf(missing[0], "fix") }),
  };
  return renderExplanation(all, subject.state);
}

/** Returns a service's status after a current check of its sites, with the lines about checks that had no result. */
async function checkedStatus(
  context: SitesContext,
  state: ServiceState,
): Promise<{ readonly status: ServiceStatus; readonly lines: readonly Message[] }> {
  const { failure, unknown } = await checkSites(context, state);
  const checked = failure && [causeOf("site", formatServiceRef(state.ref), failure)];
  const { status } = await readServiceStatus(context, state, checked);
  const warnings = [...unknown, ...await frontWarnings(context, state)];
  return { status, lines: warnings.map(describeProblem) };
}

/** Returns the instances of other services that an unready instance depends on and that are not ready either. */
function externalDependencies(
  subject: Subject,
  found: ExternalNodes,
): NonNullable<Explanation["waitsFor"]> {
  const { state } = subject;
  if (subject.kind === "service" || isAsWanted(state, subject.instance)) return [];
  const open = viewExternalConnections(state, found).filter(({ source, phase }) =>
    source === subject.instance.id && phase !== "ready"
  );
  return open.map(({ target }) => resolvePart(target, state.ref));
}

/**
 * Whether a problem concerns the subject: any problem for a service, or a problem of a direct dependency for an
 * instance.
 */
function concerns({ where }: Problem, subject: Subject): boolean {
  if (subject.kind === "service") return true;
  const vertex = subject.state.graph?.spec.clout.vertexes.get(subject.instance.vertex);
  return vertex?.edges.some(({ target }) => target === where?.subject) ?? false;
}

async function eventsOf(
  { store }: MembersContext,
  { ref, graph }: ServiceState,
  item: string | undefined,
): Promise<Explanation["events"]> {
  const read = await store.events.read({ ref, item, limit: eventsRead });
  return mergeDuplicateEvents(read, graph?.spec.serviceGeneration, eventsShown);
}

/**
 * Reads the service that the name starts with. If there is none, reads the whole namespace, because the name may be an
 * instance.
 */
async function readCandidates(
  context: MembersContext,
  name: string,
  namespace: string,
): Promise<ServiceState[]> {
  const ref = { namespace, service: name.split("/")[0] };
  const named = await readServiceStates(context.store, [ref], context.membership);
  return named.length > 0 ? named : await readServices(context, { namespace });
}

/** Whether an instance's host is down or drained. */
async function mustLeaveHost(
  { store }: MembersContext,
  { state, instance: { host } }: Subject & { kind: "instance" },
): Promise<boolean> {
  if (state.away.has(host)) return true;
  return (await store.wanted(host).listed())?.spec.drained ?? false;
}

/**
 * Explains an instance that could not be placed. Returns `undefined` if the name does not refer to such an instance.
 */
async function explainUnplaced(
  name: string,
  states: readonly ServiceState[],
  placementFailures: Sources["placementFailures"],
): Promise<Explanation | undefined> {
  const [service, id] = name.includes("/") ? name.split("/") : [undefined, name];
  if (!/-\d+$/.test(id) || states.some((each) => each.ref.service === name)) return undefined;
  const within = states.filter(({ ref }) => service === undefined || ref.service === service);
  const isPlaced = within.some(({ instances }) => instances.some((each) => each.id === id));
  if (isPlaced) return undefined;
  for (const state of within) {
    const { ref } = state;
    const placementFailure = (await placementFailures(ref)).find((each) => isAbout(each, id));
    if (placementFailure) {
      return renderExplanation(explainPlacementFailure(ref, id, placementFailure), state);
    }
  }
  return undefined;
}
