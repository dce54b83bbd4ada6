import { parseContext } from "../context.ts";
import type { CliEnvironment } from "../environment.ts";
import type { AgentFlags } from "./with_agent.ts";

/** Returns the default namespace of the context in use: its namespace, if the context is limited to exactly one. */
export async function contextNamespace(
  env: CliEnvironment,
  { root }: AgentFlags,
): Promise<string | undefined> {
  const name = env.context ?? env.selectedContext(root);
  const text = name === undefined ? undefined : await env.contexts.read(name);
  if (text === undefined) return undefined;
  const { namespaces } = await env.readCertificate(parseContext(text, name!).certificate);
  return namespaces?.length === 1 ? namespaces[0] : undefined;
}
