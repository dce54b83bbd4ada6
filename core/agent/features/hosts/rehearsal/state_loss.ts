import { listOf, problem } from "../../../../base/mod.ts";
import { describeStateOutage } from "../../../runtime/members/state_location.ts";
import type { RehearsalView } from "./views.ts";

/** Corrects a rehearsal in which the `servers` of the shared state are down, so that no instance moves. */
export function withoutState(view: RehearsalView, servers: readonly string[]): RehearsalView {
  if (servers.length === 0) return view;
  const why = "the shared state is unreachable";
  return {
    ...view,
    instances: view.instances.map(({ awayMs: _, ...each }) =>
      each.fate === "spare" ? each : { ...each, to: [], fate: "waits", why }
    ),
    hosts: view.hosts.map((each) => each.after ? { ...each, after: each.before } : each),
    shortages: [],
    problems: [
      ...view.problems,
      problem("AGENT_ISOLATED", {
        what: `Nothing fails over without ${listOf(servers)}`,
        why: describeStateOutage(servers),
        fix: servers.length > 1
          ? "After such a loss, restore the state on a survivor"
          : "Put the state on a separate file server or a replicated file system, or restore it on a survivor after such a loss",
      }),
    ],
  };
}
