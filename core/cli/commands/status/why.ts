import { defaultNamespace } from "../../../base/mod.ts";
import { type Client, type Explanation, toProblems } from "../../../api/mod.ts";
import type { NamespaceFlags, OutputFlags } from "../../parser/flags.ts";
import { type Paint, painter, styleOf } from "../../render/terminal/style.ts";
import { hangingIndent } from "../../render/terminal/wrap.ts";
import { printData } from "../../render/output.ts";
import type { CliEnvironment } from "../../environment.ts";
import { contextNamespace } from "../../client/context_namespace.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";

export async function why(
  env: CliEnvironment,
  flags: AgentFlags & NamespaceFlags & OutputFlags,
  name: string,
): Promise<void> {
  const answer = await withAgent(
    env,
    flags,
    async (client) =>
      await fetchExplanation(client, flags.namespace, name, await contextNamespace(env, flags)),
  );
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, answer);
  }
  env.stdout.write(
    formatExplanation(answer, painter(env, env.stdout)).map((line) => `${line}\n`).join(""),
  );
}

/** Formats the agent's explanation for `why` as lines of text. */
export function formatExplanation(answer: Explanation, paint: Paint): string[] {
  const style = styleOf(answer.phase);
  const lines = [
    `${paint("bold", answer.subject)} is ${style ? paint(style, answer.phase) : answer.phase}`,
    ...answer.lines.map((line) => `  ${line}`),
  ];
  if (answer.fix) lines.push(`${paint("dim", "fix:")} ${hangingIndent(answer.fix, 5)}`);
  if (answer.events.length > 0) {
    lines.push("", paint("bold", "Last events"));
    lines.push(...answer.events.map(formatEvent));
  }
  return lines.flatMap((line) => line.split("\n"));
}

function formatEvent({ at, type, message, times, firstAt }: Explanation["events"][number]): string {
  const often = times === undefined ? "" : ` (${times} times since ${firstAt})`;
  return `  ${at}  ${type}${often}  ${message}`;
}

/**
 * Requests an explanation. Without `--namespace`, `a/b` is ambiguous: it is tried as NAMESPACE/SERVICE first, then as
 * SERVICE/INSTANCE.
 */
export async function fetchExplanation(
  client: Client,
  namespace: string | undefined,
  name: string,
  ownNamespace?: string,
): Promise<Explanation> {
  const slash = name.indexOf("/");
  // A context with one namespace would be refused any other namespace, so `a` is then a service.
  const isQualified = slash >= 0 && (ownNamespace ?? name.slice(0, slash)) === name.slice(0, slash);
  if (namespace === undefined && isQualified) {
    try {
      const path = { namespace: name.slice(0, slash), name: name.slice(slash + 1) };
      return await client.call("why", { path });
    } catch (error) {
      const [{ code }] = toProblems(error, "explain");
      if (code !== "AGENT_INSTANCE_UNKNOWN") throw error;
    }
  }
  return await client.call("why", {
    path: { namespace: namespace ?? ownNamespace ?? defaultNamespace, name },
  });
}
