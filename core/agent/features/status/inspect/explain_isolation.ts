import { message, type Problem, suggest, withParts } from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";

/** Returns why this host is isolated. If another host has restored the lost state, the fix is to use that copy. */
export function explainIsolation(
  { host, isolation, membership: { stateFacts } }: Pick<
    AgentContext,
    "host" | "isolation" | "membership"
  >,
): Problem | undefined {
  const { problem, isUnreachable } = isolation;
  if (!problem || !isUnreachable) return problem;
  const own = stateFacts.get(host)?.serial ?? 0;
  const [restorer] = stateFacts.entries().find(([, { serial = 0 }]) => serial > own) ?? [];
  if (restorer === undefined) return problem;
  const fix = message(
    `Host "${restorer}" uses a restored state. Mount that state here, then run: `,
    suggest("seed --install --state DIR"),
  );
  return withParts({ ...problem, fix });
}
