/** The role and the namespaces that `context create` requests. */
import { type Client, toProblems } from "../../../api/mod.ts";
import {
  contextNamespacesMax,
  type ContextRole,
  fail,
  formatGrant,
  formatGrantOptions,
  type Grant,
  isContextRole,
  isLimitable,
  message,
  refuseOlderAgent,
  suggest,
} from "../../../base/mod.ts";
import { parseContext } from "../../context.ts";
import type { CliEnvironment } from "../../environment.ts";

export interface GrantFlags {
  readonly role?: ContextRole;
  readonly namespace?: readonly string[];
  readonly allNamespaces?: boolean;
  readonly readOnly?: boolean;
}

export function grantOf({ readOnly, namespace = [], ...flags }: GrantFlags): Grant {
  const role = flags.role ?? (readOnly ? "reader" : "admin");
  if (readOnly && role !== "reader") {
    fail("CLI_USAGE", {
      what: `Cannot use --read-only and --role ${role} together`,
      why: "--read-only means --role reader",
      fix: "Use only one of these options",
    });
  }
  const namespaces = [...new Set(namespace)].sort();
  if (namespaces.length === 0) return { role };
  if (flags.allNamespaces) {
    fail("CLI_USAGE", {
      what: "Cannot use --namespace and --all-namespaces together",
      fix: "Use only one of these options",
    });
  }
  if (!isLimitable(role)) {
    fail("CLI_USAGE", {
      what: `Cannot limit the role "${role}" to namespaces`,
      why: "The roles admin and reader always cover the whole cluster",
      fix: "Use --role viewer, --role operator, --role deployer or --role metrics",
    });
  }
  if (namespaces.length > contextNamespacesMax) {
    fail("CLI_USAGE", {
      what: `Cannot limit a context to ${namespaces.length} namespaces`,
      why: `A context has at most ${contextNamespacesMax} namespaces`,
      fix: "Create several contexts",
    });
  }
  return { role, namespaces };
}

/**
 * Returns the rights to request. An omitted option never widens the rights of an earlier context with the same name: a
 * role for the whole cluster is kept, and any other role must be stated again. `--role` and `--all-namespaces` may widen
 * the rights.
 */
export async function renewedGrant(
  env: CliEnvironment,
  client: Client,
  name: string,
  flags: GrantFlags & { readonly pem?: string },
): Promise<Grant> {
  const grant = grantOf(flags);
  const { role, namespaces } = grant;
  const isRoleImplied = flags.role === undefined && !flags.readOnly;
  const areAllImplied = isLimitable(role) && namespaces === undefined && !flags.allNamespaces;
  if (!isRoleImplied && !areAllImplied) return grant;
  const earlier = await earlierGrant(env, client, name, flags.pem);
  if (earlier === undefined || areAllImplied && earlier.namespaces === undefined) return grant;
  // Released versions renew an admin or reader context without options, and scripts rely on the success.
  if (isRoleImplied && !isLimitable(earlier.role)) {
    if (earlier.role !== role) {
      env.stderr.write(
        `Context "${name}" keeps the role ${earlier.role}. To change the role, add --role\n`,
      );
    }
    return { role: earlier.role };
  }
  fail("CLI_USAGE", {
    what: `Cannot create context "${name}" again with wider rights`,
    why: `The earlier context is ${formatGrant(earlier)}, and the new context would be ${role}` +
      (isRoleImplied ? "" : " in all namespaces"),
    fix: `To keep the rights, add: ${formatGrantOptions(earlier)}. ` +
      `To widen them, add: ${isRoleImplied ? "--role admin" : "--all-namespaces"}`,
  });
}

/** Returns the rights of the newest context with this name. Older agents record no contexts, so local files count too. */
async function earlierGrant(
  env: CliEnvironment,
  client: Client,
  name: string,
  pem: string | undefined,
): Promise<Grant | undefined> {
  const issued = await client.call("contexts", {}).catch((error) => {
    if (toProblems(error, "list the contexts")[0].code !== "API_NOT_FOUND") throw error;
    return [];
  });
  const { role, namespaces } = issued.findLast((each) => each.name === name) ??
    await localGrant(env, name, pem);
  return isContextRole(role) ? { role, namespaces } : undefined;
}

async function localGrant(
  env: CliEnvironment,
  name: string,
  pem: string | undefined,
): Promise<{ readonly role?: string; readonly namespaces?: readonly string[] }> {
  try {
    return await env.readCertificate(
      pem === undefined
        ? parseContext(await env.contexts.read(name) ?? "", name).certificate
        : new TextDecoder().decode(await env.files.read(`${pem}/cert.pem`)),
    );
  } catch {
    return {}; // There is no earlier file, or the file is damaged and is being replaced.
  }
}

/** Returns an error handler that explains an older agent's refusal of a role that it does not know. */
export function explainUnknownRole({ role }: Grant): (error: unknown) => never {
  return (error) => {
    const [{ code }] = toProblems(error, "create a context");
    if (code !== "TRUST_REQUEST_INVALID" || !isLimitable(role)) throw error;
    refuseOlderAgent(undefined, "roles", {
      what: `Cannot create a context with the role "${role}"`,
      fix: message("Upgrade all hosts first: ", suggest("install")),
    });
  };
}
