/** Explains why instances cannot be placed. */
import {
  asSentence,
  joinMessages,
  type Message,
  message,
  type Problem,
  problem,
  type ProblemParts,
  type Where,
} from "../../base/mod.ts";
import { suggestFix } from "./suggest_fix.ts";
import type { HostState } from "./host_state.ts";
import { hostName } from "./inventory.ts";
import type { HostReason, PlacementUnit, UnplacedUnit } from "./types.ts";

/** Returns the problem for a unit that cannot be placed, with the reason for each host. */
export function placementFailure({ unit, reasons }: UnplacedUnit): Problem {
  const only = reasons.length === 1 ? ` on host "${nameOf(reasons[0].host)}"` : "";
  const lacking = reasons.map(({ lack }) => lack?.kind).find((kind) =>
    kind === "memory" || kind === "cpus"
  );
  return problem("PLAN_REFUSED", {
    severity: unit.isOptional ? "warning" : "error",
    what: `Cannot place ${namesOf(unit)}${only}`,
    where: {
      ...subjectsOf(unit),
      ...(unit.source && { position: unit.source }),
      ...(lacking && { path: `properties.${lacking}` }),
    },
    ...causeOf(reasons),
  });
}

/** Returns the warning for a unit that stays on its host because no other host can take the unit. */
export function stuckOnHost({ unit, reasons }: UnplacedUnit): Problem {
  const { host } = unit.current!;
  return problem("PLAN_STAYS", {
    severity: "warning",
    what: `Cannot move ${namesOf(unit)} away from host "${hostName(host)}"`,
    where: { host: host.id, ...subjectsOf(unit) },
    ...causeOf(reasons),
  });
}

function subjectsOf({ key, members }: PlacementUnit): Pick<Where, "subject" | "subjects"> {
  return { subject: key, ...(members.length > 1 && { subjects: members.map(({ id }) => id) }) };
}

function namesOf({ members }: PlacementUnit): string {
  const names = members.map(({ id }) => `"${id}"`);
  return names.length === 1 ? `instance ${names[0]}` : `instances ${names.join(", ")} together`;
}

function causeOf(reasons: readonly HostReason[]): Pick<ProblemParts, "why" | "fix"> {
  const why = reasons.length === 0
    ? "The cluster has no hosts"
    : reasons.length === 1
    ? asSentence(reasons[0].why)
    : joinMessages(byReason(reasons), "; ");
  return { why, fix: suggestFix(reasons) };
}

/** Whether a problem reports instances that cannot be placed. */
export function isPlacementFailure({ code }: Problem): boolean {
  return code === "PLAN_REFUSED" || code === "PLAN_STAYS" || code === "PLAN_DATA_STAYS";
}

const hostsNamedMax = 5;

/** Formats each distinct reason together with the hosts that it applies to. */
function byReason(reasons: readonly HostReason[]): Message[] {
  return [...Map.groupBy(reasons, ({ why }) => String(why)).values()].map((hosts) => {
    const names = hosts.slice(0, hostsNamedMax).map(({ host }) => `"${nameOf(host)}"`);
    const more = hosts.length > names.length ? ` and ${hosts.length - names.length} more` : "";
    return message(`Host${hosts.length > 1 ? "s" : ""} ${names.join(", ")}${more}: `, hosts[0].why);
  });
}

function nameOf({ host }: HostState): string {
  return hostName(host);
}

/** Whether a problem concerns the given instance. */
export function isAbout({ where }: Problem, instance: string): boolean {
  return where?.subject === instance || (where?.subjects?.includes(instance) ?? false);
}
