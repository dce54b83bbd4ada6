/** Reports a template that connects to a server which the same deploy would remove, as after a mistyped service name. */
import { formatServiceRef, type Problem, problem, type ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { resolveName } from "../../../plan/mod.ts";
import { externalUsesIn, whyUnusable } from "../../services/items/external_nodes.ts";

export function selfConnectionProblems(ref: ServiceRef, clout: Clout): Problem[] {
  const name = formatServiceRef(ref);
  return externalUsesIn(clout).flatMap((use) => {
    const isOwn = formatServiceRef(resolveName(use.service, ref)) === name;
    if (!isOwn || whyUnusable(ref, use, clout) === undefined) return [];
    const { source } = clout.vertexes.get(use.vertex)!;
    return problem(use.account === undefined ? "AGENT_ELSEWHERE" : "AGENT_ACCOUNT", {
      // A proxy that only lists replicas runs without its server.
      ...(use.account === undefined && { severity: "warning" }),
      what: `The deploy puts a client of "${name}" under the name "${name}"`,
      where: { subject: use.vertex, ...(source && { position: source }) },
      why: `The deploy would replace the service that has "${use.account ?? use.node}"`,
      fix: "Deploy the client under another name",
    });
  });
}
