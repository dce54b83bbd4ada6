/** The access declaration of an API operation. `core/api/server/authorize.ts` enforces the declarations. */

import type { ContextRole } from "../../../base/mod.ts";

/**
 * How an operation treats a context that is limited to namespaces. In every scope, a `namespace` in the path, the
 * query or the body must be one of the caller's namespaces.
 *
 * - `namespace`: the path names the only namespace that the operation reads or changes.
 * - `filtered`: the handler limits its work and its response with `CallContext.covers`.
 * - `shared`: the operation involves no data of any namespace.
 * - `cluster`: the operation is refused.
 */
export type Scope = "namespace" | "filtered" | "shared" | "cluster";

/**
 * The least role that may call an operation. `reader` marks a read-only operation that reveals input values.
 * `host` is for requests between agents, and `anyone` for a joining host, which has no certificate yet.
 */
export type Access =
  | { readonly role: "admin" | "host" | "anyone"; readonly scope?: undefined }
  | { readonly role: Exclude<ContextRole, "admin">; readonly scope: Scope };
