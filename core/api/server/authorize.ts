/**
 * Authorization. The agent that receives a request checks the operation's access declaration, before it opens a stream
 * or a socket. Requests that the agent forwards to other hosts carry the host's certificate, never the caller's.
 */
import type { Access } from "../../agent/mod.ts";
import { coversNamespace, fail, includesRole, ProblemError } from "../../base/mod.ts";
import type { Caller } from "./caller.ts";

/** Throws unless the caller's role and scope allow the operation. Runs before the request's body is read. */
export function checkRole({ role, scope }: Access, summary: string, caller: Caller): void {
  if (role === "anyone" || caller.role === "host") return;
  if (caller.refused) throw new ProblemError(caller.refused);
  if (caller.role === "none") {
    fail("TRUST_CERTIFICATE_MISSING", {
      what: "Access denied: the request has no client certificate from this cluster",
      fix: "Use a context (khutulun context create, on a host), or run the command on a host",
    });
  }
  const what = `Access denied for "${caller.name}": ${summary.toLowerCase()}`;
  if (role === "host") {
    fail("TRUST_ROLE_REFUSED", { what, why: "Only the agents of hosts may do this" });
  }
  if (!includesRole(caller.role, role)) {
    const needed = role === "reader" ? "deployer" : role;
    fail("TRUST_ROLE_REFUSED", {
      what,
      why: caller.role === "reader"
        ? "The caller's context is read-only"
        : `The context has the role "${caller.role}", and this needs the role "${needed}"`,
      fix:
        `Use a context with that right (khutulun context create NAME --role ${needed}, on a host), ` +
        "or run the command on a host",
    });
  }
  if (caller.namespaces !== undefined && (scope ?? "cluster") === "cluster") {
    fail("TRUST_ROLE_REFUSED", {
      what,
      why: `This concerns the whole cluster, and ${formatLimit(caller)}`,
      fix: "Use a context that was created without --namespace, or run the command on a host",
    });
  }
}

/** Throws unless the caller's context covers the namespace. The error is the same whether or not the namespace exists. */
export function checkNamespace(namespace: string, caller: Caller): void {
  if (coversNamespace(caller, namespace)) return;
  fail("TRUST_ROLE_REFUSED", {
    what: `Access denied for "${caller.name}": namespace "${namespace}"`,
    why: `The request is for another namespace: ${formatLimit(caller)}`,
    fix: `Use --namespace ${caller.namespaces![0]}, or a context for namespace "${namespace}"`,
  });
}

/** Returns the namespaces that a validated request names in its path, query or body. */
export function namedNamespaces(input: unknown): string[] {
  return Object.values(input as Record<string, { readonly namespace?: unknown } | undefined>)
    .flatMap((part) => typeof part?.namespace === "string" ? [part.namespace] : []);
}

function formatLimit({ namespaces = [] }: Caller): string {
  return `the context is limited to ${namespaces.map((each) => `"${each}"`).join(", ")}`;
}
