/** `context create --secret`: stores a context as a secret, for a program that runs in the cluster. */
import { formatGrant, type Grant } from "../../../base/mod.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { type Context, formatContext } from "../../context.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { SecretPath } from "./secret_path.ts";
import { printOutdated } from "./secrets.ts";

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
