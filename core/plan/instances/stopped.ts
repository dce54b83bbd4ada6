import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
} from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import type { Instance, Stopped } from "./instance.ts";
import { isProgram } from "../graph/node_kinds.ts";

/** The maximum number of instances listed in a warning. */
const namedMax = 5;

/** Stop requests by instance id. The value `undefined` requests a start. */
export type StopRequests = ReadonlyMap<string, Stopped | undefined>;

/**
 * Returns a function that gives the stop request of a program, or `undefined` if the program should run. A stopped
 * program stays stopped until it is explicitly started. A new program is created stopped if all replicas of its node
 * are stopped, or if all programs of the service are stopped.
 */
export function stopsOf(
  before: { readonly clout: Clout; readonly instances: readonly Instance[] } | undefined,
  requests: StopRequests = new Map(),
): (id: string, node: string) => Stopped | undefined {
  const programs = (before?.instances ?? []).filter((each) =>
    each.want !== "absent" && isProgram(before!.clout.vertexes.get(each.vertex))
  );
  const known = new Map(programs.map((each) => [each.id, stoppedBy(each)]));
  const replicas = Map.groupBy(programs, ({ vertex }) => before!.clout.vertexes.get(vertex)!.name);
  const ofNode = new Map([...replicas].map(([node, all]) => [node, stopOfAll(all)]));
  const ofService = stopOfAll(programs);
  return (id, node) => {
    if (requests.has(id)) return requests.get(id);
    if (known.has(id)) return known.get(id);
    return requests.size === 0 ? ofNode.get(node) ?? ofService : undefined;
  };
}

/** Returns the first stop request if users have stopped all the programs. A temporary stop for a data export does not count. */
function stopOfAll(programs: readonly Instance[]): Stopped | undefined {
  const stops = programs.map(stoppedBy);
  return stops.every((each) => each !== undefined && each.hold === undefined)
    ? stops[0]
    : undefined;
}

/** Returns the stop request of an instance, or `undefined` if the instance is not stopped. */
export function stoppedBy({ want, stopped }: Instance): Stopped | undefined {
  return want === "stopped" ? stopped ?? { at: "", by: "" } : undefined;
}

/** Formats the author of a request as a phrase, which names either the user or the host on which the command ran. */
export function formatRequester({ by }: Pick<Stopped, "by">): string {
  if (by === "") return "";
  return by.includes(":") ? ` by ${by}` : ` by a command on host "${by}"`;
}

/** Returns the warning that programs stay stopped although their service is being changed. */
export function staysStopped(ref: ServiceRef, instances: readonly Instance[]): Problem {
  const service = formatServiceRef(ref);
  const names = instances.slice(0, namedMax).map(({ id }) => id).join(", ");
  const rest = instances.length - namedMax;
  const [first] = instances;
  return problem("PLAN_STOPPED", {
    severity: "warning",
    what: `${names}${rest > 0 ? ` and ${rest} more` : ""} ${
      instances.length === 1 ? "stays" : "stay"
    } stopped`,
    where: { subject: first.id },
    why: `It was stopped${formatRequester(stoppedBy(first)!)}`,
    fix: message(
      `Start ${instances.length === 1 ? "it" : "them"}: `,
      suggest(`service start ${service}${instances.length === 1 ? ` ${first.id}` : ""}`),
    ),
  });
}
