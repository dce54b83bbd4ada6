import { lowerFirst } from "../../../base/mod.ts";
import type { Finding } from "./observations.ts";
import type { PassState } from "./pass_state.ts";

/**
 * Returns why the configuration of a running instance cannot be updated, or `undefined` if it can. Such an instance is
 * degraded: a proxy, for example, keeps sending requests to replicas that have moved.
 */
export function staleConfiguration(
  { context, items, records, subject: { snapshot } }: PassState,
  id: string,
): Pick<Finding, "why" | "code" | "fix"> | undefined {
  const { waiting } = records.of(id);
  if (waiting?.code !== "WAIT_VALUE") return undefined;
  const instance = snapshot.instances.find((each) => each.id === id && each.host === context.host);
  const edges = (instance && snapshot.clout.vertexes.get(instance.vertex)?.edges) ?? [];
  const problem = snapshot.remote?.problems.find(({ where }) =>
    edges.some(({ target }) => target === where?.subject)
  );
  const prefix = "its configuration cannot be updated";
  if (problem !== undefined) {
    const { what, why = "", code, fix } = problem;
    return { why: `${prefix}: ${lowerFirst(what)}: ${lowerFirst(why)}`, code, fix };
  }
  const isHeldBack = items.some(({ item, isFileHeldBack }) => item.id === id && isFileHeldBack);
  return isHeldBack ? { why: `${prefix}: ${waiting.why}`, code: waiting.code } : undefined;
}
