import type { Problem, ProblemCode } from "../base/mod.ts";

/** The category of a problem. It determines the HTTP status and the exit code. */
export type ProblemKind =
  /** The command line or request is malformed. */
  | "usage"
  /** Invalid input: correct it and retry. */
  | "input"
  | "not-found"
  /** A concurrent change or a lock: reload and retry. */
  | "conflict"
  /** The host must first join the existing cluster. */
  | "not-member"
  /** The agent cannot be reached. */
  | "unreachable"
  | "forbidden"
  /** Rate limited: retry later. */
  | "too-soon"
  /** Shared storage is unreachable or not writable. */
  | "unavailable"
  | "timeout"
  /** The user pressed Ctrl-C. The agents still complete the work that they have started. */
  | "interrupted"
  | "too-large"
  /** The operation was attempted and failed. */
  | "failed"
  /** A bug in Khutulun. */
  | "internal";

const kinds: Readonly<Record<ProblemKind, { readonly status: number; readonly exit: number }>> = {
  usage: { status: 400, exit: 2 },
  input: { status: 422, exit: 3 },
  "not-found": { status: 404, exit: 4 },
  conflict: { status: 409, exit: 5 },
  "not-member": { status: 409, exit: 8 },
  unreachable: { status: 503, exit: 6 },
  forbidden: { status: 403, exit: 6 },
  "too-soon": { status: 429, exit: 5 },
  unavailable: { status: 503, exit: 1 },
  timeout: { status: 504, exit: 7 },
  interrupted: { status: 500, exit: 130 },
  "too-large": { status: 413, exit: 3 },
  failed: { status: 500, exit: 1 },
  internal: { status: 500, exit: 1 },
};

/** Codes whose kind does not follow from a name pattern. */
const exceptions: Partial<Record<ProblemCode, ProblemKind>> = {
  BASE_INTERNAL: "internal",
  API_BAD_REQUEST: "usage",
  CLI_USAGE: "usage",
  CLI_INTERRUPTED: "interrupted",
  API_BODY_TOO_LARGE: "too-large",
  API_TOO_MANY_CHANGES: "too-soon",
  API_AGENT_NOT_RUNNING: "unreachable",
  API_CONNECTION_LOST: "unreachable",
  API_UNREACHABLE: "unreachable",
  API_ADDRESS_TAKEN: "conflict",
  API_AGENT_RUNNING: "conflict",
  API_SOCKET_FORBIDDEN: "forbidden",
  API_SIGN_IN_REFUSED: "forbidden",
  API_SITE_REFUSED: "forbidden",
  AGENT_STALE_PLAN: "conflict",
  AGENT_ALREADY_RUNNING: "conflict",
  AGENT_OTHER_MACHINE: "conflict",
  AGENT_DUPLICATE_HOST: "conflict",
  AGENT_ALREADY_SEEDED: "not-member",
  AGENT_PACKAGE_USED: "conflict",
  AGENT_SERVICE_USED: "conflict",
  AGENT_SERVICE_USER: "conflict",
  PLAN_DATA_EMPTY: "conflict",
  PLAN_DATA_KEPT: "conflict",
  PLAN_DATA_UNCOPIED: "conflict",
  STATE_MOVE_FAILED: "conflict",
  PLAN_SECRET_REPLACED: "conflict",
  PLAN_SITE_PUBLIC: "conflict",
  CLI_PRUNE_MANY: "conflict",
  AGENT_CONFINEMENT: "conflict",
  AGENT_EJECT: "conflict",
  AGENT_ADOPT: "not-found",
  AGENT_NO_SUCH_HOST: "not-found",
  AGENT_HOST_ALIVE: "conflict",
  AGENT_PACKED_IMAGE: "input",
  CLI_IMAGE: "failed",
  AGENT_HOST_OLDER: "conflict",
  AGENT_HOST_USED: "conflict",
  AGENT_NAME_AMBIGUOUS: "input",
  AGENT_TEMPLATE_MISSING: "input",
  AGENT_TEMPLATE_ENTRY: "input",
  AGENT_JOB_RUNS: "conflict",
  AGENT_JOB_IDLE: "conflict",
  AGENT_RUN_INPUT: "input",
  AGENT_ISOLATED: "unavailable",
  STATE_UNREACHABLE: "unavailable",
  STATE_READ_ONLY: "unavailable",
  STATE_FULL: "unavailable",
  PLAN_REFUSED: "failed",
  PLAN_DATA_STAYS: "failed",
  PLAN_STAYS: "failed",
  PLAN_STEP_CYCLE: "failed",
  PLAN_STEP_CONFLICT: "failed",
  MESH_NOT_ALLOWED: "forbidden",
  MESH_TOO_MUCH: "too-large",
  MESH_TOO_SOON: "too-soon",
  PLATFORM_TEMPLATE: "input",
  PLUGIN_UNKNOWN: "not-found",
  PLUGIN_MANIFEST: "input",
  PLUGIN_MODULE: "input",
  PLUGIN_CONTRACT: "input",
  COPY_UNKNOWN: "not-found",
  COPY_IN_THE_WAY: "conflict",
  COPY_INTERRUPTED: "unreachable",
  CLI_NOT_READY: "failed",
  STATE_EPOCH: "conflict",
  STATE_EXISTS: "conflict",
  STATE_NAME: "input",
  STATE_PACKAGE_MISSING: "not-found",
  STATE_PACKAGE_PATH: "input",
  TRUST_TOKEN_INVALID: "input",
  TRUST_REQUEST_INVALID: "input",
  AGENT_ALREADY_JOINED: "conflict",
  AGENT_NAME_ALIVE: "conflict",
  TRUST_CONTEXT_LIMIT: "conflict",
  TRUST_NAME_TAKEN: "conflict",
  TRUST_HOST_BELONGS: "conflict",
  TRUST_HOST_USED: "conflict",
  TRUST_STATE_DIFFERS: "conflict",
  TRUST_OTHER_CLUSTER: "conflict",
};

/** Name patterns of codes. The first match wins. */
const patterns: readonly (readonly [RegExp, ProblemKind])[] = [
  [/_NOT_FOUND$|^(AGENT|TRUST)_\w+_UNKNOWN$/, "not-found"],
  [/^TRUST_(CERTIFICATE|TOKEN|ROLE|WRONG)_/, "forbidden"],
  [/_TIMEOUT$/, "timeout"],
  [/_CONFLICT$|_STALE\w*$|_IN_USE$|_HELD$/, "conflict"],
  [/^(YAML|TOSCA|CLOUT|CLI|PLAN|IMPORT)_|_BAD_\w+$|_INVALID$/, "input"],
];

export function problemKind(problem: Pick<Problem, "code">): ProblemKind {
  return exceptions[problem.code] ??
    patterns.find(([pattern]) => pattern.test(problem.code))?.[1] ?? "failed";
}

/** Returns the HTTP status for the first error among the problems. */
export function statusOf(problems: readonly Problem[]): number {
  const first = problems.find((each) => each.severity === "error") ?? problems[0];
  return first ? kinds[problemKind(first)].status : 500;
}

/** Returns the exit code for the first error among the problems, or 0 if there is no error. */
export function exitCodeOf(problems: readonly Problem[]): number {
  const first = problems.find((each) => each.severity === "error");
  return first ? kinds[problemKind(first)].exit : 0;
}
