import type { TokenView } from "../../../api/mod.ts";
import type { QueryFlags } from "../../parser/flags.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type TokenFlags = QueryFlags & { readonly ttl: number; readonly singleUse?: boolean };

/** Creates a join token. Only the token goes to stdout, so that scripts can capture it. */
export async function createToken(
  env: CliEnvironment,
  { ttl, singleUse, ...flags }: TokenFlags,
): Promise<void> {
  const body = { ttlMs: ttl, isSingleUse: singleUse ?? false };
  const { token, view } = await withAgent(
    env,
    flags,
    (client) => client.call("createToken", { body }),
  );
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, { token, ...view });
  }
  env.stdout.write(`${token}\n`);
  const uses = view.isSingleUse ? "for one host" : "for any number of hosts";
  // Keep the token out of the log of a script that captures stdout.
  const word = env.stdout.isTerminal ? token : "TOKEN";
  env.stderr.write(
    `Expires at ${view.expires}, valid ${uses}. On the other host, run:\nkhutulun ${
      withScope(env, `join ${word}`, "host")
    }\n`,
  );
}

export async function listTokens(env: CliEnvironment, flags: QueryFlags): Promise<void> {
  await showRows(env, flags, (client) => client.call("tokens", {}), listing);
}

export async function revokeToken(
  env: CliEnvironment,
  flags: QueryFlags,
  id: string,
): Promise<void> {
  const view = await withAgent(
    env,
    flags,
    (client) => client.call("revokeToken", { path: { id } }),
  );
  await printRows(env, flags.output, [view], listing);
}

const listing: Listing<TokenView> = {
  plural: "join tokens",
  name: (row) => row.id,
  columns: [
    { title: "TOKEN", of: (row) => row.id },
    { title: "STATE", of: (row) => row.state },
    { title: "EXPIRES", of: (row) => row.expires },
    { title: "FOR", of: (row) => row.isSingleUse ? "one host" : "many" },
    { title: "USED BY", of: (row) => row.uses.join(", ") },
    { title: "MADE BY", of: (row) => row.by },
    { title: "CREATED", wide: true, of: (row) => row.created },
  ],
};
