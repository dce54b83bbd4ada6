import {
  fail,
  formatServiceRef,
  type Json,
  type JsonObject,
  message,
  redactedText,
  sameJson,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import { isUserRequest, type ServiceSpec, type Store } from "../../../store/mod.ts";
import { hideValues } from "../../services/state/hidden_inputs.ts";
import {
  hideSecretInputs,
  maskInputs,
  secretInputsOf,
} from "../../services/state/secret_inputs.ts";
import { commonProfilePins } from "../../services/state/package_pins.ts";
import { requireService, type ServiceState } from "../../services/state/service_state.ts";
import { proposedInputNames } from "./proposed_inputs.ts";
import type { GenerationView } from "./requests.ts";
import {
  readRequest,
  readRetainedRequests,
  requestGenerations,
  type RetainedRequest,
} from "./retained_requests.ts";

const digestShown = 12;
const filesNamedMax = 5;
const updateSettingsChange = "update settings";
const supersededRollback = "no effect: another change superseded this automatic rollback";
const whyUnknownRequest =
  "There is no such request to deploy: it never existed, is a deletion, or was pruned (the history keeps " +
  "the newest 20 requests, all requests of the last hour, and 10 older requests by users)";

/** Returns the retained requests of a service, oldest first. */
export async function readHistory(store: Store, ref: ServiceRef): Promise<GenerationView[]> {
  const state = await requireService(store, ref);
  const current = currentGeneration(state);
  const secret = secretInputsOf(state);
  const views: GenerationView[] = [];
  let before: ServiceSpec | undefined;
  let beforeAt = 0;
  const requests = await readRetainedRequests(store, state);
  for (const { generation, isSupersededRollback, spec } of requests) {
    const { at, by, note, why } = spec.asked;
    const viewOf = (changes: string[], summary: string[]): GenerationView => ({
      generation,
      at,
      by,
      ...(why !== undefined && { why }),
      template: { name: spec.template.name, digest: spec.template.digest },
      inputs: maskInputs(spec.inputs, secret),
      changes,
      summary,
      ...note,
      isCurrent: generation === current,
      ...(spec.deleting && { deleting: true }),
    });
    if (isSupersededRollback) {
      views.push(viewOf([supersededRollback], [supersededRollback]));
      continue;
    }
    const changes = before === undefined ? [] : [
      ...changesOf(before, spec, secret),
      ...Object.keys(spec.asked.replacedSecrets ?? {}).map((name) => `secret ${name}: changed`),
      ...spec.asked.lastComplete ? ["replaces an incomplete update"] : [],
    ];
    if (
      spec.rolledBack && !spec.rolledBack.isRestart && before &&
      spec.rolledBack.from !== before.rolledBack?.from
    ) {
      const failed = views[beforeAt];
      views[beforeAt] = {
        ...failed,
        summary: [`failed at ${partsOfInstanceId(spec.rolledBack.item).node}`, ...failed.summary!],
      };
    }
    beforeAt = views.length;
    views.push(viewOf(changes, summaryOf(spec, before, changes)));
    before = spec;
  }
  return await hideSecretInputs(store, state, views);
}

/** Keeps the names of a request's inputs and of its changed inputs, but not their values. */
export function hideHistoryInputs(view: GenerationView): GenerationView {
  const hide = (line: string): string => line.replace(/^(input [^:]*):.*/s, "$1: changed");
  const { changes, inputs, summary } = view;
  return {
    ...view,
    inputs: hideValues(inputs),
    changes: changes.map(hide),
    ...(summary && { summary: summary.map(hide) }),
  };
}

/** Replaces the change of the template's digest, which is the first change, with the names that the request has recorded. */
function summaryOf(
  { asked: { changed = {}, rollbackTo }, template }: ServiceSpec,
  before: ServiceSpec | undefined,
  changes: readonly string[],
): string[] {
  const kinds = ["added", "removed", "images", "files", "variables", "settings"] as const;
  const named = kinds.flatMap((kind) => {
    const names = changed[kind];
    if (!names) return [];
    const rest = kind === "files" ? names.length - filesNamedMax : 0;
    const shown = rest > 0
      ? `${names.slice(0, filesNamedMax).join(", ")} and ${rest} more`
      : names.join(", ");
    return `${kind}: ${shown}`;
  });
  const hasDigest = before?.template.name === template.name &&
    before.template.digest !== template.digest;
  const others = changes.slice(hasDigest && named.length > 0 ? 1 : 0);
  const all = [
    ...rollbackTo === undefined ? [] : [`rollback to request ${rollbackTo}`],
    ...named,
    ...others,
  ];
  return all.length > 1 ? all.filter((line) => line !== updateSettingsChange) : all;
}

/** Whether a user has made a request after the given generation. */
export async function hasUserRequestAfter(
  store: Store,
  ref: ServiceRef,
  generation: number,
): Promise<boolean> {
  const later = (await requestGenerations(store, ref)).filter((each) => each > generation);
  for (const each of later) {
    const found = await store.asked(ref).at(each);
    if (found && isUserRequest(found.spec)) return true;
  }
  return false;
}

/**
 * Returns the request that a rollback restores, with the packages that it had. Without `to`, that is the newest request that differs
 * from the current one and was not itself rolled back. Inputs that instances have set do not count as a difference.
 */
export async function earlierSpec(
  store: Store,
  state: ServiceState,
  to: number | undefined,
): Promise<{ readonly generation: number; readonly spec: ServiceSpec }> {
  const service = formatServiceRef(state.ref);
  const current = currentGeneration(state);
  const now = await readRequest(store, state, current) ?? state.asked!.spec;
  const proposed = proposedInputNames(now);
  const applied = to !== undefined ? [] : (await readRetainedRequests(store, state))
    .filter((each) => each.generation <= current && !each.isSupersededRollback);
  const candidates = to === undefined
    ? applied.map(({ generation }) => generation).filter((each) => each < current).reverse()
    : (await requestGenerations(store, state.ref)).filter((each) => each === to);
  const undone = undoneRequests(applied);
  for (const generation of candidates) {
    const found = await readRequest(store, state, generation);
    if (found === undefined || found.deleting || undone.has(generation)) continue;
    const { rolledBack: _, ...spec } = found;
    const differs = changesOf(without(now, proposed), without(spec, proposed)).length > 0 ||
      now.asked.replacedSecrets !== undefined && now.asked.rollbackTo === undefined;
    if (to !== undefined || differs) return { generation, spec };
  }
  fail("AGENT_GENERATION_UNKNOWN", {
    what: to === undefined
      ? `Cannot roll service "${service}" back: no earlier request differs from the current request`
      : `Cannot roll service "${service}" back to request ${to}`,
    why: to === undefined ? whyNoCandidate(proposed, undone.size > 0) : whyUnknownRequest,
    fix: message("See: ", suggest(`service history ${service}`)),
  });
}

/** Returns the requests that a rollback has undone, or that were superseded. */
function undoneRequests(requests: readonly RetainedRequest[]): Set<number> {
  const generations = requests.map(({ generation }) => generation);
  const undone = new Set<number>();
  let before: ServiceSpec | undefined;
  for (const { generation, spec } of requests) {
    // Earlier versions did not record `rollbackTo`. Their automatic rollback undid at least the preceding request.
    const isAutomatic = spec.rolledBack && !spec.rolledBack.isRestart && !before?.rolledBack;
    const restored = spec.asked.rollbackTo ?? spec.asked.lastComplete ??
      (isAutomatic ? generation - 2 : generation);
    for (const each of generations) if (each > restored && each < generation) undone.add(each);
    before = spec;
  }
  return undone;
}

function whyNoCandidate(proposed: readonly string[], hasUndone: boolean): string | undefined {
  if (hasUndone) return "Requests that were rolled back are skipped, unless you name one with --to";
  if (proposed.length === 0) return undefined;
  return `A rollback keeps the inputs that instances have set: ${
    proposed.map((each) => `"${each}"`).join(", ")
  }`;
}

function without(spec: ServiceSpec, inputs: readonly string[]): ServiceSpec {
  const others = Object.entries(spec.inputs).filter(([name]) => !inputs.includes(name));
  return { ...spec, inputs: Object.fromEntries(others) };
}

function currentGeneration({ graph, asked }: ServiceState): number {
  return graph?.spec.serviceGeneration ?? asked?.generation ?? 0;
}

/** Describes the differences between two requests, one line each. */
function changesOf(
  before: ServiceSpec,
  after: ServiceSpec,
  secretInputs: readonly string[] = [],
): string[] {
  const changes: string[] = [];
  if (before.template.name !== after.template.name) {
    changes.push(`template ${before.template.name} → ${after.template.name}`);
  } else if (before.template.digest !== after.template.digest) {
    changes.push(`template ${short(before.template.digest)} → ${short(after.template.digest)}`);
  }
  const show = (digest: Json): string => short(String(digest));
  // The pins of an older version's request may be unknown.
  if (before.substitutes && after.substitutes) {
    changes.push(
      ...differences("substituting template", before.substitutes, after.substitutes, show),
    );
  }
  changes.push(
    ...differences(
      "profile",
      commonProfilePins(before.profiles, after.profiles),
      commonProfilePins(after.profiles, before.profiles),
      show,
    ),
    ...differences(
      "input",
      before.inputs,
      after.inputs,
      (value, name) => secretInputs.includes(name) ? redactedText : JSON.stringify(value),
    ),
    ...before.rebuilt === after.rebuilt
      ? []
      : [(after.rebuilt ?? 0) > (before.rebuilt ?? 0) ? "rebuilt images" : "earlier images"],
    ...differences("scale", before.scale ?? {}, after.scale ?? {}, String),
    ...differences("plugin", before.plugins, after.plugins, show),
  );
  if (!before.deleting && after.deleting) changes.push("deleted");
  if (!before.rolledBack && after.rolledBack) changes.push("a failed update was rolled back");
  if (!sameJson((before.update ?? null) as Json, (after.update ?? null) as Json)) {
    changes.push(updateSettingsChange);
  }
  return changes;
}

function differences(
  kind: string,
  before: JsonObject,
  after: JsonObject,
  show: (value: Json, name: string) => string,
): string[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  const changed = names.filter((name) => !sameJson(before[name] ?? null, after[name] ?? null));
  return changed.map((name) => {
    if (before[name] === undefined) return `${kind} ${name}: ${show(after[name], name)}`;
    if (after[name] === undefined) return `${kind} ${name}: removed`;
    return `${kind} ${name}: ${show(before[name], name)} → ${show(after[name], name)}`;
  });
}

function short(digest: string): string {
  const at = digest.indexOf(":") + 1;
  return digest.slice(at, at + digestShown);
}
