/** The access declaration of an API operation. `core/api/server/authorize.ts` enforces the declarations. */

import * as z from "zod";
import { type ContextRole, contextRoles } from "../../../base/mod.ts";
import { texts } from "./schemas.ts";

/**
 * How an operation treats a context that is limited to namespaces. In every scope, a `namespace` in the path, the
 * query, the body or a saved plan must be one of the caller's namespaces.
 *
 * - `namespace`: the path names the only namespace that the operation reads or changes.
 * - `list`: the handler lists `query.namespace`. Without one, the server calls the handler for each of the caller's
 *   namespaces.
 * - `filtered`: the handler limits its work and its response to `Permissions.namespaces`.
 * - `shared`: the operation involves no data of any namespace.
 * - `cluster`: the operation is refused.
 */
export type Scope = "namespace" | "list" | "filtered" | "shared" | "cluster";

/**
 * The least role that may call an operation. `reader` marks a read-only operation that reveals input values.
 * `host` is for requests between agents, and `anyone` for a joining host, which has no certificate yet.
 */
export type Access =
  | { readonly role: "admin" | "host" | "anyone"; readonly scope?: undefined }
  | {
    readonly role: Exclude<ContextRole, "admin">;
    readonly scope: Scope;
    /** The request may also name the namespace `common`, whose packages all namespaces can use. */
    readonly readsCommon?: true;
  };

/** The caller's rights, for checks that depend on the content of a request. */
export interface Permissions {
  /** The caller's role. The agent of another host counts as an administrator. */
  readonly contextRole: ContextRole;
  /** The namespaces to which the caller is limited. If absent, the role applies to all namespaces. */
  readonly namespaces?: readonly string[];
  /** Whether the caller has the rights of `role` in a namespace. */
  may(role: ContextRole, namespace: string): Promise<boolean>;
  /** Throws unless the caller has the rights of `role`. `action` completes "Access denied: …". */
  require(role: ContextRole, action: string, namespace?: string): Promise<void>;
}

/** The caller's context. Absent for the roles `admin` and `reader`, which the field `role` of a response describes. */
export const callerContext = z.strictObject({
  role: z.enum(contextRoles),
  namespaces: texts.optional(),
  /** In the overview: the namespaces of its services in which a deployer may deploy. */
  deploysIn: texts.optional(),
}).meta({ id: "CallerContext" });
