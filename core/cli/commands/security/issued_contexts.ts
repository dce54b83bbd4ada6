/** `context issued` and `context revoke`: the cluster's contexts, as opposed to the context files of this user. */
import type { Dependents, IssuedContext } from "../../../api/mod.ts";
import { refuseOlderAgent } from "../../../base/mod.ts";
import { showRows } from "../../client/show_rows.ts";
import { withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { QueryFlags, WatchFlags } from "../../parser/flags.ts";
import type { Listing } from "../../render/output.ts";
import { checkName } from "./contexts.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type ContextRevokeFlags = QueryFlags & { readonly cascade?: boolean };

const unrecorded = "Contexts that an older version issued are not recorded";

export async function listIssued(
  env: CliEnvironment,
  flags: QueryFlags & WatchFlags,
): Promise<void> {
  await showRows(env, flags, (client) => client.call("contexts", {}), listing);
  if (flags.output === "table" || flags.output === "wide") env.stderr.write(`${unrecorded}\n`);
}

export async function revokeContext(
  env: CliEnvironment,
  { cascade, ...flags }: ContextRevokeFlags,
  name: string,
): Promise<void> {
  checkName(name);
  const { hosts, dependents } = await withAgent(
    env,
    flags,
    (client) => client.call("revokeContext", { path: { name }, query: { cascade } }),
  );
  const knowing = hosts.filter(({ generation }) => generation !== undefined).length;
  const rest = knowing < hosts.length ? "; the others learn of it when they return" : "";
  env.stdout.write(
    `Revoked all contexts "${name}": ${knowing} of ${hosts.length} hosts know${rest}\n`,
  );
  if (dependents !== undefined) return env.stdout.write(formatDependents(env, name, dependents));
  // An older agent ignores the query, and revokes only the name.
  if (cascade) {
    refuseOlderAgent(undefined, "cascade", {
      what: `Cannot revoke the contexts that "${name}" issued: they stay valid`,
      fix: "Run the command again on a host that has been upgraded",
    });
  }
  env.stderr.write(`The agent cannot list the contexts that "${name}" issued: they stay valid\n`);
}

function formatDependents(env: CliEnvironment, name: string, dependents: Dependents): string {
  const { isRevoked, contexts, namesakes, tokens, hosts } = dependents;
  const verdict = isRevoked ? "Also revoked" : "Still valid";
  const list = (title: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : [`${title}: ${names.join(", ")}`];
  const isLeft = !isRevoked && contexts.length + tokens.length > 0;
  return [
    ...list(`${verdict}, contexts issued through "${name}"`, contexts),
    ...list(`${verdict}, join tokens created through "${name}"`, tokens),
    ...isLeft
      ? [`To revoke them too: khutulun ${withScope(env, `context revoke ${name} --cascade`)}`]
      : [],
    ...list(
      `These names also have contexts from other issuers, which a cascade ${
        isRevoked ? "has revoked" : "revokes"
      } too`,
      namesakes,
    ),
    ...list(`Hosts that received the CA key with a token created through "${name}"`, hosts),
    ...isRevoked
      ? [
        `${unrecorded}, and stay valid. If "${name}" was an administrator whom you do not trust, ` +
        `also replace the CA: khutulun ${withScope(env, "cluster authority rotate")}`,
      ]
      : [],
  ].map((line) => `${line}\n`).join("");
}

const listing: Listing<IssuedContext> = {
  plural: "recorded contexts",
  name: (row) => row.name,
  key: (row) => `${row.name} ${row.role} ${row.issuer} ${row.expires}`,
  columns: [
    { title: "CONTEXT", of: (row) => row.name },
    { title: "ROLE", of: (row) => row.role },
    { title: "NAMESPACES", of: (row) => row.namespaces?.join(",") ?? "all" },
    { title: "ISSUER", of: (row) => row.issuer },
    { title: "EXPIRES", of: (row) => row.expires },
    { title: "STATUS", of: (row) => row.status },
    { title: "CHAIN", wide: true, of: (row) => row.issuers.join(",") },
  ],
};
