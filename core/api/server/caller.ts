import type { CallContext } from "../../agent/mod.ts";
import { type ContextRole, isContextRole, type Problem } from "../../base/mod.ts";

/** The identity of the sender of a request. */
export interface Caller {
  readonly role: ContextRole | "host" | "none";
  /** The namespaces to which the caller is limited. If absent, the role applies to all namespaces. */
  readonly namespaces?: readonly string[];
  /** The user or host name. Empty if unknown. */
  readonly name: string;
  /** The start of the validity period of the caller's certificate. Absent on the Unix socket. */
  readonly notBeforeMs?: number;
  /** `socket`, or the address of the peer. */
  readonly from: string;
  /** The reason why the caller's certificate was rejected. */
  readonly refused?: Problem;
}

/** Any process that can open the agent's Unix socket is an administrator (see `serveOnSocket`). */
export const localCaller: Caller = { role: "admin", name: "local", from: "socket" };

/** The header in which a local command names its user, if known. */
export const userHeader = "khutulun-user";

/**
 * Returns the caller on the Unix socket, with the `sudo` user's name if known. The name is unverified and is never used
 * for authorisation.
 */
export function callerOnHost(request: Request, host: string): Caller {
  const user = request.headers.get(userHeader) ?? "";
  return /^[A-Za-z_][\w.-]{0,63}$/.test(user)
    ? { ...localCaller, name: `${user}@${host}` }
    : localCaller;
}

/** Formats a caller for records, such as `admin:root`. */
export function formatCaller({ role, name }: Caller): string {
  return role === "none" ? "nobody" : `${role}:${name}`;
}

/** Identifies the certificate of a remote context. Returns `undefined` for a host or a command on a host. */
export function contextOf({ role, name, notBeforeMs }: Caller): CallContext["context"] {
  return isContextRole(role) && notBeforeMs !== undefined ? { name, notBeforeMs } : undefined;
}

/** Returns the caller's role as API responses name it. */
export function roleOf({ role }: Caller): "administrator" | "reader" {
  return role === "admin" || role === "host" ? "administrator" : "reader";
}
