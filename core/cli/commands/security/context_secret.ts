/** `context create --secret`: stores a context as a secret, for a program that runs in the cluster. */
import { defaultNamespace, fail, formatGrant, type Grant } from "../../../base/mod.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { type Context, formatContext } from "../../context.ts";
import type { CliEnvironment } from "../../environment.ts";
import { printOutdated } from "./secrets.ts";

interface SecretPath {
  readonly namespace: string;
  readonly name: string;
}

/** Parses `NAME` or `NAMESPACE/NAME`. The agent validates both names. */
export function parseSecretPath(text: string): SecretPath {
  const [, namespace = defaultNamespace, name] = /^(?:([^/]+)\/)?([^/]+)$/.exec(text) ?? [];
  if (name !== undefined) return { namespace, name };
  fail("CLI_USAGE", {
    what: `Invalid secret "${text}"`,
    fix: "Use NAME or NAMESPACE/NAME",
  });
}

export async function storeAsSecret(
  env: CliEnvironment,
  flags: AgentFlags,
  path: SecretPath,
  context: Context,
  grant: Grant,
): Promise<void> {
  const body = { base64: new TextEncoder().encode(formatContext(context)).toBase64() };
  const view = await withAgent(env, flags, (client) => client.call("setSecret", { path, body }));
  env.stdout.write(
    `Stored context "${context.name}" as the secret "${path.namespace}/${path.name}". ` +
      `Anyone who can deploy to this namespace gets its access: ${formatGrant(grant)}\n`,
  );
  printOutdated(env, flags, view);
}
