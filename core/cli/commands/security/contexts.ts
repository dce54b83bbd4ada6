import { didYouMean, fail, formatDurationMs, formatGrant, type Grant } from "../../../base/mod.ts";
import { showRows } from "../../client/show_rows.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { type Context, formatContext, isContextName, parseContext } from "../../context.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitWrite, readFile } from "../../files/user_files.ts";
import type { OutputFlags, WatchFlags } from "../../parser/flags.ts";
import { formatCount } from "../../render/count.ts";
import { type Listing, printRows } from "../../render/output.ts";
import { storeAsSecret } from "./context_secret.ts";
import { parseSecretPath } from "./secret_path.ts";
import { explainUnknownRole, type GrantFlags, grantOf, renewedGrant } from "./context_grant.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type ContextCreateFlags = AgentFlags & GrantFlags & {
  readonly ttl: number;
  readonly to?: string;
  readonly pem?: string;
  readonly secret?: string;
};

/** A context, with the access level and expiry from its certificate. */
interface Row {
  readonly name: string;
  readonly cluster: string;
  readonly endpoints: readonly string[];
  /** `full`, `read-only`, or the role with its namespaces. */
  readonly access: string;
  readonly role: string;
  readonly namespaces?: readonly string[];
  readonly expires: string;
  readonly isCurrent: boolean;
}

export async function createContext(
  env: CliEnvironment,
  flags: ContextCreateFlags,
  name: string,
): Promise<void> {
  const { pem, to, ttl } = flags;
  checkName(name);
  const targets = (["pem", "secret", "to"] as const).filter((each) => flags[each] !== undefined);
  if (targets.length > 1) {
    fail("CLI_USAGE", {
      what: `Cannot use --${targets[0]} and --${targets[1]} together`,
      fix: "Use only one of these options",
    });
  }
  const stored = flags.secret === undefined ? undefined : parseSecretPath(flags.secret);
  grantOf(flags); // Rejects contradictory options before connecting.
  const { answer, grant, privateKey } = await withAgent(env, flags, async (client) => {
    const grant = await renewedGrant(env, client, name, flags);
    // The agent receives only a certificate signing request. The private key leaves this machine only with --secret.
    const { request, privateKey } = await env.makeContextKey(name, grant);
    const body = { request, ttlMs: ttl };
    const answer = await client.call("createContext", { body }).catch(explainUnknownRole(grant));
    return { answer, grant, privateKey };
  });
  const context: Context = { format: 1, name, ...answer, privateKey };
  if (stored) return await storeAsSecret(env, flags, stored, context, grant);
  const secret = `Keep ${pem === undefined ? "it" : "them"} secret: ` +
    `${pem === undefined ? "it gives" : "they give"} ${formatAccess({ role: grant.role })} ` +
    `access to ${
      grant.namespaces ? `${grant.namespaces.join(", ")} in ` : ""
    }cluster "${context.cluster.name}"`;
  if (pem !== undefined) {
    await awaitWrite(pem, env.contexts.writeFolder(pem, pemFiles(context)));
    return env.stdout.write(`Wrote ca.pem, cert.pem and key.pem to "${pem}". ${secret}\n`);
  }
  if (to === undefined) {
    await env.contexts.write(name, formatContext(context));
    env.stdout.write(
      `Created context "${name}" for cluster "${context.cluster.name}". ` +
        `To use it: khutulun --context ${name} …, or khutulun context use ${name}\n`,
    );
    return;
  }
  await awaitWrite(to, env.contexts.writeTo(to, formatContext(context)));
  env.stdout.write(
    `Wrote "${to}". ${secret}. On the other machine: khutulun context add FILE\n`,
  );
}

/** Returns the context as PEM files with conventional names, for programs such as curl. */
function pemFiles({ authority, certificate, privateKey }: Context): Record<string, string> {
  return { "ca.pem": authority, "cert.pem": certificate, "key.pem": privateKey };
}

export async function addContext(
  env: CliEnvironment,
  _flags: Record<never, never>,
  file: string,
): Promise<void> {
  const context = parseContext(new TextDecoder().decode(await readFile(env, file)), file);
  await env.contexts.write(context.name, formatContext(context));
  env.stdout.write(`Added context "${context.name}" for cluster "${context.cluster.name}"\n`);
}

export async function listContexts(
  env: CliEnvironment,
  flags: OutputFlags & WatchFlags,
): Promise<void> {
  if (flags.watch) return await showRows(env, flags, () => readRows(env), listing);
  await printRows(env, flags.output, await readRows(env), listing);
}

async function readRows(env: CliEnvironment): Promise<Row[]> {
  const current = await env.contexts.current();
  const rows: Row[] = [];
  for (const name of await env.contexts.list()) {
    const context = await readContext(env, name);
    const { notAfterMs, role = "admin", namespaces } = await env.readCertificate(
      context.certificate,
    );
    rows.push({
      name,
      cluster: context.cluster.name,
      endpoints: context.endpoints,
      access: formatAccess({ role, namespaces } as Grant),
      role,
      ...(namespaces && { namespaces }),
      expires: formatExpiry(notAfterMs, env.nowMs()),
      isCurrent: name === current,
    });
  }
  return rows;
}

export async function useContext(
  env: CliEnvironment,
  _flags: Record<never, never>,
  name: string,
): Promise<void> {
  if (name === "none") {
    await env.contexts.use(undefined);
    return env.stdout.write("Commands now use the agent of this host\n");
  }
  const context = await readContext(env, name);
  await env.contexts.use(name);
  env.stdout.write(
    `Commands now use cluster "${context.cluster.name}". ` +
      `To use the agent of this host again: khutulun context use none\n`,
  );
}

export async function removeContext(
  env: CliEnvironment,
  _flags: Record<never, never>,
  name: string,
): Promise<void> {
  await readContext(env, name);
  await env.contexts.remove(name);
  env.stdout.write(
    `Removed context "${name}". Its certificate stays valid until it expires. ` +
      `To revoke it: khutulun ${withScope(env, `context revoke ${name}`)}\n`,
  );
}

async function readContext(env: CliEnvironment, name: string): Promise<Context> {
  const text = await env.contexts.read(name);
  if (text !== undefined) return parseContext(text, name);
  const names = await env.contexts.list();
  return fail("TRUST_CONTEXT_UNKNOWN", {
    what: `There is no context "${name}"`,
    fix: didYouMean(name, names) ?? "To list them: khutulun context list",
  });
}

export function checkName(name: string): void {
  if (isContextName(name)) return;
  fail("CLI_USAGE", {
    what: `Invalid context name "${name}"`,
    why: 'A name has letters, digits, dots and dashes, and is not "none"',
  });
}

function formatAccess(grant: Grant): string {
  return grant.role === "admin"
    ? "full"
    : grant.role === "reader"
    ? "read-only"
    : formatGrant(grant);
}

function formatExpiry(notAfterMs: number, nowMs: number): string {
  const dayMs = 86_400_000;
  const leftMs = notAfterMs - nowMs;
  if (leftMs <= 0) return "expired";
  return leftMs > dayMs
    ? `in ${formatCount(Math.floor(leftMs / dayMs), "day")}`
    : `in ${formatDurationMs(Math.ceil(leftMs / 60_000) * 60_000)}`;
}

const listing: Listing<Row> = {
  plural: "contexts",
  name: (row) => row.name,
  columns: [
    { title: "CONTEXT", of: (row) => row.name },
    { title: "CLUSTER", of: (row) => row.cluster },
    { title: "CURRENT", of: (row) => row.isCurrent ? "yes" : "" },
    { title: "ACCESS", of: (row) => row.access },
    { title: "EXPIRES", of: (row) => row.expires },
    { title: "ENDPOINTS", of: (row) => row.endpoints.join(", ") },
  ],
};
