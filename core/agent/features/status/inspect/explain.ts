import {
  asClause,
  distinctMessages,
  formatServiceRef,
  type Message,
  message,
  messageOf,
  type Problem,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { competingWriters } from "../../../../mesh/mod.ts";
import { type Instance, isAbout, partsOfInstanceId, stoppedBy } from "../../../../plan/mod.ts";
import type { ObservedItem, StateEvent } from "../../../../store/mod.ts";
import { directorySetting } from "../../../services/state/ephemeral_volumes.ts";
import { failurePartsOf } from "../../../services/state/failure_parts.ts";
import { describeHold } from "../../../services/state/held_update.ts";
import { viewEachHost } from "../../../services/state/make_views.ts";
import { noticesOf } from "../../../services/state/notices.ts";
import { rolledBackProblem } from "../../../services/state/rolled_back.ts";
import { secretsOf } from "../../../services/state/secrets_read.ts";
import {
  isAsWanted,
  isDirectory,
  isOnTrial,
  isRemoved,
  observedItem,
  phaseOf,
  reportedScripts,
  serviceProgress,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { valueToJson } from "../../../services/state/values.ts";
import { whyNotReady } from "../../../services/state/why_not_ready.ts";
import { wire, type Wiring } from "../../../services/state/wiring.ts";
import { ownStatusOf } from "../../../services/status/own_status.ts";
import type { ServiceStatus } from "../../../services/status/service_cause.ts";
import { type Chain, traceCauses } from "./causes.ts";
import type { DataNotes } from "./data_notes.ts";
import {
  describeInstance,
  describeStopped,
  isLeftBehind,
  rollbackFix,
  startFix,
} from "./describe_instance.ts";
import { explainDependencies } from "./explain_connection.ts";
import type { Subject } from "./find_subject.ts";
import type { Explanation, ExplanationDraft } from "./views.ts";

const emptyWiring: Wiring = { byId: new Map(), outgoing: new Map(), incoming: new Map() };

/** Builds the answer to `why` for a service or instance: the chain from its status to the root cause, and one fix. */
export function explain(
  subject: Subject,
  events: readonly StateEvent[],
  /** The service's placement failures. */
  refused: readonly Problem[] = [],
  data: DataNotes = { isMissed: false, lines: [] },
  /** The status of a subject that is a service. */
  status: ServiceStatus = ownStatusOf(subject.state),
): ExplanationDraft {
  const explained = subject.kind === "service"
    ? explainService(subject.state, events, data, status)
    : explainInstance(subject, events);
  const { isLost = false, ...rest } = explained;
  const failures = refused.filter((each) =>
    subject.kind === "service" || isAbout(each, subject.instance.id)
  );
  // A lost instance needs a new host first. Any other instance needs its own failure fixed first.
  const placementFix = failures[0] && messageOf(failures[0], "fix");
  const fix = (isLost ? placementFix ?? rest.fix : rest.fix ?? placementFix) ?? data.fix;
  const lines = [
    ...rest.lines,
    ...failures.map(describeProblem),
    ...describeParent(subject),
    ...data.lines,
    ...describeCompetingWriters(subject),
  ];
  return { ...rest, lines, ...(fix && { fix }) };
}

function describeParent({ kind, state }: Subject): string[] {
  const parent = kind === "service" ? state.asked?.spec.asked.parent : undefined;
  if (parent === undefined) return [];
  return [`This is a child service of "${parent.service}": ${parent.by} deployed it`];
}

/** Reports instances and users that keep reverting each other's changes to an input. */
function describeCompetingWriters({ kind, state }: Subject): string[] {
  if (kind !== "service") return [];
  return Object.entries(state.asked?.spec.asked.inputs ?? {}).flatMap(([input, changes]) => {
    const rivals = competingWriters(changes);
    if (rivals.length === 0) return [];
    const requests = rivals.map(({ by, to }) => `${by} wants ${JSON.stringify(to)}`);
    return [
      `Input "${input}" keeps being changed back and forth, most recently at ${rivals[0].at}: ${
        requests.join(", ")
      }`,
    ];
  });
}

function explainInstance(
  { state, instance }: Subject & { kind: "instance" },
  events: readonly StateEvent[],
): ExplanationDraft & { readonly isLost?: boolean } {
  const wiring = state.graph ? wire(state.graph.spec.clout, state.instances) : emptyWiring;
  const chain = traceCauses(state, wiring, instance);
  const dependencies = explainDependencies(state, wiring, instance);
  const lines = [...chain.lines, ...dependencies.lines, ...describeDeviations(state, instance)];
  const fix = dependencies.fix ?? chain.fix;
  return {
    subject: `${formatServiceRef(state.ref)}/${instance.id}`,
    phase: phaseOf(state, instance),
    ...failureFields(state, instance, chain),
    lines,
    ...(fix !== undefined && { fix }),
    events,
    isLost: chain.isLost,
  };
}

/** Returns the structured fields that explain why an instance is not ready. */
function failureFields(
  state: ServiceState,
  instance: Instance,
  { waitsFor }: Chain,
): Pick<Explanation, "reason" | "exitCode" | "log" | "waitsFor"> {
  if (isAsWanted(state, instance)) return {};
  const { reason = whyNotReady(state, instance), exitCode, log } = failurePartsOf(state, instance);
  return {
    ...(reason !== undefined && { reason }),
    ...(exitCode !== undefined && { exitCode }),
    ...(log && { log }),
    ...(waitsFor.length > 0 && { waitsFor: waitsFor.map((id) => ({ ref: state.ref, id })) }),
  };
}

/** Lists deviations from the template and plugin notices, which may explain an otherwise unexplained failure. */
function describeDeviations(state: ServiceState, instance: Instance): Message[] {
  const { id, host } = instance;
  const attributes = observedItem(state, id)?.attributes ?? {};
  const { drop_ins: paths, as_found: found, path, idle_limits: idle } = attributes;
  return [
    ...instance.surge === undefined || instance.want === "absent"
      ? []
      : instance.replaces
      ? [`${id} becomes ${instance.replaces} when the update of "${instance.surge}" is complete`]
      : [`${id} is temporary: it is removed when the update of "${instance.surge}" is complete`],
    ...Object.entries(idle ?? {}).map(([limit, why]) =>
      `The limit "${limit}" has no effect on host "${host}": ${why}`
    ),
    ...describeExposedSecrets(state, instance),
    ...(Array.isArray(paths) ? paths : []).map((each) =>
      `The drop-in file "${each}" overrides the instance's unit. Khutulun did not write this file and leaves it unchanged`
    ),
    ...describeEphemeralVolumes("the instance", attributes),
    ...noticesOf(attributes),
    ...(found
      ? [
        `"${path}" is ${found}, which differs from the template, because the path existed before the deploy`,
      ]
      : []),
  ];
}

/** Warns of image volumes that no Directory backs, and of those that an earlier version has left outside their Directory. */
function describeEphemeralVolumes(
  writer: string,
  { unkept, unmoved }: ObservedItem["attributes"],
): Message[] {
  return [
    ...(Array.isArray(unkept) ? unkept : []).map((each) =>
      message(
        `Data that ${writer} writes to "${each}" is lost at each restart: the image declares a volume there, but no `,
        directorySetting,
        " is mounted on it",
      )
    ),
    ...(Array.isArray(unmoved) ? unmoved : []).map((each) =>
      `The data in "${each}" is in an anonymous volume, which backups lack. The next restart of ${writer} moves the data into its mount`
    ),
  ];
}

/** Warns of secrets that an instance receives as environment variables. */
function describeExposedSecrets(state: ServiceState, { vertex, want }: Instance): string[] {
  const node = want === "absent" ? undefined : state.graph?.spec.clout.vertexes.get(vertex);
  const properties = { secret_values: valueToJson(node?.properties.get("secret_values") ?? null) };
  const values = secretsOf({ types: node?.types ?? [], properties }, "secret_values");
  return values.map(([variable, secret]) =>
    `Environment variable "${variable}" contains secret "${secret}": child processes inherit the value, and the instance's user and root can ` +
    `read it in /proc`
  );
}

/** Explains why an instance could not be placed on any host. */
export function explainPlacementFailure(
  ref: ServiceRef,
  id: string,
  refused: Problem,
): ExplanationDraft {
  return {
    subject: `${formatServiceRef(ref)}/${id}`,
    phase: "pending",
    lines: [`${id} is not placed: no host can run it`, describeProblem(refused)],
    ...(refused.fix !== undefined && { fix: messageOf(refused, "fix") }),
    events: [],
  };
}

export function describeProblem(found: Problem): Message {
  const why = messageOf(found, "why");
  return message(messageOf(found, "what"), why ? message(": ", asClause(why)) : "");
}

function explainService(
  state: ServiceState,
  events: readonly StateEvent[],
  data: DataNotes,
  status: ServiceStatus,
): ExplanationDraft & { readonly isLost?: boolean } {
  const { phase } = status;
  const subject = formatServiceRef(state.ref);
  const wiring = state.graph ? wire(state.graph.spec.clout, state.instances) : emptyWiring;
  const unsettled = state.instances.filter((each) =>
    (!isAsWanted(state, each) || isOnTrial(state, each)) && !isLeftBehind(state, each)
  );
  const hold = describeHold(state);
  if (serviceProgress(state).phase === "held") {
    const fix = message(
      "To finish the update: ",
      suggest(`service deploy ${subject} --continue`),
      ". To undo it: ",
      suggest(`service rollback ${subject}`),
    );
    return { subject, phase, lines: [hold!], fix, events };
  }
  const { rolledBack } = state.asked?.spec ?? {};
  if (rolledBack !== undefined && unsettled.length === 0) {
    const { what, why, fix } = rolledBackProblem(state.ref, rolledBack);
    const outcome = `The previous version is ready${
      data.isMissed ? ", but does not use all of its data" : ""
    }`;
    const lines = [what, why!, outcome];
    return { subject, phase, lines, fix: data.isMissed && data.fix || fix, events };
  }
  const stopped = state.instances.filter((each) => stoppedBy(each) !== undefined)
    .map((each) => describeStopped(state, each));
  if (unsettled.length === 0) {
    const line = state.asked && !state.graph
      ? `The deploy of service "${subject}" was interrupted before anything started`
      : phase === "working"
      ? `All instances of "${subject}" are in their desired state, but ${describeBusyHosts(state)}`
      : phase === "degraded"
      ? `Service "${subject}" runs, but does not work as intended`
      : data.isMissed
      ? `Service "${subject}" is ready, but does not use all of its data`
      : `Service "${subject}" is up to date: ${
        stopped.length > 0 ? "some instances are stopped" : "all instances are ready"
      }`;
    const left = state.instances.filter((each) =>
      // `dataNotes` already lists directories on hosts that are down.
      isLeftBehind(state, each) && !isDirectory(state, each)
    )
      .map((each) => describeInstance(state, each, "absent"));
    const losses = [...state.observed.values()].flatMap(({ items }) =>
      items.flatMap(({ id, attributes }) =>
        describeEphemeralVolumes(`"${partsOfInstanceId(id).node}"`, attributes)
      )
    );
    const perHost = viewEachHost(state).map(({ node, ready, wanted }) =>
      `${node} runs on each host: ${ready} of ${wanted} ready`
    );
    const lines = [
      line,
      ...perHost,
      ...[...stopped, ...left].map((each) => each.line),
      ...distinctMessages(losses),
    ];
    const start = stopped.length > 1 ? startFix(state) : stopped[0]?.fix;
    const fix = state.graph ? data.fix ?? left[0]?.fix ?? start : "Deploy the service again";
    return { subject, phase, lines, ...(fix && { fix }), events };
  }
  const chains = unsettled.map((instance) => traceCauses(state, wiring, instance));
  // Prefer a failed instance's chain, which is more informative than the chain of a waiting instance.
  const failed = unsettled.findIndex((each) => phaseOf(state, each) === "failed");
  const worst = Math.max(0, failed);
  const { lines, isLost } = chains[worst];
  const fix = rollbackFix(state, unsettled[worst]) ?? chains[worst].fix;
  const isReady = unsettled.some((each) =>
    each.want === "absent" || phaseOf(state, each) === "ready"
  );
  const head =
    `${unsettled.length} of ${state.instances.length} instances of "${subject}" are not ${
      isReady ? "up to date" : "ready"
    }`;
  const before = rolledBack ? [rolledBackProblem(state.ref, rolledBack).what] : [];
  return {
    subject,
    phase,
    ...failureFields(state, unsettled[worst], chains[worst]),
    lines: [...before, head, ...lines, ...hold ? [hold] : []],
    ...(fix && { fix }),
    events,
    isLost,
  };
}

/**
 * Names the hosts that have not finished applying the latest generation, although all instances are in their desired
 * state.
 */
function describeBusyHosts(state: ServiceState): string {
  const { instances, observed, away, graph } = state;
  const hosts = new Set(instances.map(({ host }) => host)).difference(away);
  const busy = [...hosts].filter((host) =>
    (observed.get(host)?.acted ?? 0) < (graph?.generation ?? 0) ||
    reportedScripts(state).some((each) => each.host === host && (each.busy ?? each.outdated)) ||
    instances.some((each) =>
      each.host === host && each.want === "absent" && !isRemoved(state, each)
    )
  );
  const names = busy.map((host) => `"${host}"`).join(", ");
  return busy.length === 1
    ? `host ${names} has not completed the newest change yet`
    : `hosts ${names} have not completed the newest change yet`;
}
