import {
  formatDurationMs,
  type Json,
  type JsonObject,
  type Problem,
  problem,
  sameJson,
} from "../base/mod.ts";
import type { ControlRule } from "../plan/mod.ts";
import { minimumIntervalMs, type PastChange, sinceLastUserChange } from "./input_rate_limit.ts";

/** The maximum length of a proposal's reason. */
const whyCharactersMax = 200;
/** Values are truncated to this length in messages. */
const shownCharactersMax = 60;

/** An instance's request to change the inputs of its service, as a compare-and-swap. */
export interface Proposal {
  /** The new input values. */
  readonly inputs: JsonObject;
  /** The expected current values of the changed inputs, and of any other inputs on which the decision depends. */
  readonly if: JsonObject;
  /** If set, the proposal is refused unless the service is still at this generation. */
  readonly generation?: number;
  /** A reason for users: `the load is 1.9`. */
  readonly why: string;
}

/** The instance that makes a proposal. */
export interface Proposer {
  /** The name shown in the service's history: `shop/scaler-0`. */
  readonly by: string;
  /** The instance's node template. */
  readonly template: string;
}

/** The current state of the service that a proposal targets. */
export interface ProposedService {
  readonly generation: number;
  /** In the same form as `View.inputs`. */
  readonly inputs: JsonObject;
  readonly controls: readonly ControlRule[];
  /** The retained change history of each input, oldest first. */
  readonly changes: ReadonlyMap<string, readonly PastChange[]>;
}

/** A rejected proposal, with the data that the program needs to retry. */
export interface Refusal {
  readonly problem: Problem;
  /** The current values of the inputs that differ from the expected values. */
  readonly inputs?: JsonObject;
  /** Set if the proposal was rate limited. */
  readonly retryAfterMs?: number;
}

/** The inputs to change, or a refusal. `change` is empty if all inputs already have the proposed values. */
export type Decision = { readonly change: JsonObject } | Refusal;

/**
 * Accepts or refuses a proposal. A Control policy must allow each input, the expected values must match, and the rate
 * limit must be respected. The compiler validates the new values later.
 *
 * The call is idempotent: a retry after a lost reply succeeds with an empty change.
 */
export function decide(
  proposal: Proposal,
  { by, template }: Proposer,
  service: ProposedService,
): Decision {
  const wrong = checkForm(proposal);
  if (wrong) return { problem: wrong };
  const names = Object.keys(proposal.inputs);
  const { controls, generation } = service;
  const foreign = names.find((name) =>
    !controls.some((each) => each.templates.includes(template) && each.inputs.includes(name))
  );
  if (foreign !== undefined) return { problem: notAllowed(foreign, template) };
  const valueOf = (name: string) => ownValue(service.inputs, name);
  const changed = names.filter((name) => !isSame(proposal.inputs[name], valueOf(name)));
  const others = Object.keys(proposal.if).filter((name) =>
    !isSame(proposal.if[name], valueOf(name)) && (changed.includes(name) || !names.includes(name))
  );
  if (others.length > 0) return conflict(others, proposal.if, valueOf);
  if (changed.length === 0) return { change: {} };
  if (proposal.generation !== undefined && proposal.generation !== generation) {
    return { problem: otherGeneration(proposal.generation, generation) };
  }
  for (const name of changed) {
    const wanted = { from: valueOf(name), to: proposal.inputs[name], by, ageMs: 0 };
    const rules = controls.filter(({ inputs }) => inputs.includes(name));
    const everyMs = Math.max(...rules.map((each) => each.everyMs));
    const before = service.changes.get(name) ?? [];
    const early = checkRateLimit(`input "${name}"`, wanted, { before, everyMs });
    if (early) return early;
  }
  return { change: pick(proposal.inputs, changed) };
}

function checkForm({ inputs, if: seen, why }: Proposal): Problem | undefined {
  const names = Object.keys(inputs);
  const unseen = names.find((name) => !Object.hasOwn(seen, name));
  const reason = names.length === 0
    ? `"inputs" is empty`
    : unseen !== undefined
    ? `"if" does not contain the current value of "${unseen}"`
    : undefined;
  return reason === undefined ? reasonProblem(why) : problem("MESH_BAD_REQUEST", {
    what: "Cannot read the proposal",
    why: reason,
    fix:
      `Send it like this: {"inputs": {"copies": 3}, "if": {"copies": 2}, "why": "the load is 1.9"}`,
  });
}

/** Rejects a reason that is blank or too long. An omitted reason is accepted. */
export function reasonProblem(why: string | undefined): Problem | undefined {
  const reason = why === undefined
    ? undefined
    : why.trim() === ""
    ? `"why" is empty`
    : why.length > whyCharactersMax
    ? `"why" has more than ${whyCharactersMax} characters`
    : undefined;
  return reason === undefined ? undefined : problem("MESH_BAD_REQUEST", {
    what: "Cannot read the proposal",
    why: reason,
    fix: 'Give the reason in a few words, such as "why": "the load is 1.9"',
  });
}

function notAllowed(input: string, template: string): Problem {
  return problem("MESH_NOT_ALLOWED", {
    what: `Cannot change input "${input}"`,
    why: `No Control policy grants this input to "${template}"`,
    fix: `Name "${input}" in the inputs of a Control policy whose target is "${template}"`,
  });
}

function conflict(
  names: readonly string[],
  seen: JsonObject,
  valueOf: (name: string) => Json,
): Refusal {
  const [first] = names;
  return {
    problem: problem("MESH_CONFLICT", {
      what: `Cannot apply the proposal: input "${first}" is ${show(valueOf(first))}, not ${
        show(seen[first])
      }`,
      fix: "Retry with the current values",
    }),
    inputs: Object.fromEntries(names.map((name) => [name, valueOf(name)])),
  };
}

function otherGeneration(seen: number, now: number): Problem {
  return problem("MESH_CONFLICT", {
    what: `Cannot apply the proposal: the service is at generation ${now}, not ${seen}`,
    fix: "Read the view again, then retry",
  });
}

/**
 * Rate limit: refuses a change that follows too soon after a program's previous change of the same input or child
 * service.
 */
export function checkRateLimit(
  what: string,
  wanted: PastChange,
  { before: all, everyMs }: { readonly before: readonly PastChange[]; readonly everyMs: number },
): Refusal | undefined {
  const before = sinceLastUserChange(all);
  const last = before.at(-1);
  if (last === undefined) return undefined;
  const waitMs = minimumIntervalMs(everyMs, [...before, wanted]);
  if (last.ageMs >= waitMs) return undefined;
  const retryAfterMs = Math.ceil(waitMs - last.ageMs);
  const rival = before.findLast((each) => each.by !== wanted.by)?.by;
  return {
    problem: problem("MESH_TOO_SOON", {
      what: `Cannot change ${what} yet: ${last.by} changed it ${formatDurationMs(last.ageMs)} ago`,
      why: waitMs > everyMs && rival !== undefined
        ? `${wanted.by} and ${rival} keep reverting each other's changes, so the minimum interval is ${
          formatDurationMs(waitMs)
        }`
        : `The minimum interval between changes is ${formatDurationMs(waitMs)}`,
      fix: `Try again in ${formatDurationMs(retryAfterMs)}`,
    }),
    retryAfterMs,
  };
}

/** Compares loosely, because shell scripts send only strings: `"2"` equals `2`. */
function isSame(a: Json, b: Json): boolean {
  return sameJson(a, b) || (isScalar(a) && isScalar(b) && String(a) === String(b));
}

function isScalar(value: Json): boolean {
  return value !== null && typeof value !== "object";
}

/** Returns an own property of an object, or `null` if the property is missing. */
function ownValue(object: JsonObject, name: string): Json {
  return Object.hasOwn(object, name) ? object[name] : null;
}

function pick(object: JsonObject, names: readonly string[]): JsonObject {
  return Object.fromEntries(names.map((name) => [name, object[name]]));
}

function show(value: Json): string {
  const text = JSON.stringify(value);
  return text.length <= shownCharactersMax ? text : `${text.slice(0, shownCharactersMax)}…`;
}
