import { type ContextRole, includesRole } from "../../core/base/mod.ts";
import type { ClusterOverview } from "./api/types.ts";

/** Whether the user has the rights of `required`. The rights of a deployer depend on the namespace. */
export function hasRole(
  { role, context }: Pick<ClusterOverview, "role" | "context">,
  required: ContextRole,
  namespace = "",
): boolean {
  if (context === undefined) {
    return includesRole(role === "administrator" ? "admin" : "reader", required);
  }
  const isUnconfined = context.role === "deployer" && !context.deploysIn?.includes(namespace);
  return includesRole(isUnconfined ? "operator" : context.role, required);
}
