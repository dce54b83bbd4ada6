/** The roles of contexts. The CLI, the certificates, the API and the dashboard share these definitions. */

export const contextRoles = [
  "metrics",
  "viewer",
  "operator",
  "deployer",
  "reader",
  "admin",
] as const;

export type ContextRole = typeof contextRoles[number];

/** The rights of a context. */
export interface Grant {
  readonly role: ContextRole;
  /** The namespaces to which the context is limited. If absent, the context covers all namespaces. */
  readonly namespaces?: readonly string[];
}

/** The maximum number of namespaces of one context, which keeps a certificate small. */
export const contextNamespacesMax = 32;

/** For each role, the roles whose rights it includes. */
const includedRoles: Readonly<Record<ContextRole, readonly ContextRole[]>> = {
  metrics: ["metrics"],
  viewer: ["metrics", "viewer"],
  operator: ["metrics", "viewer", "operator"],
  reader: ["metrics", "viewer", "reader"],
  deployer: ["metrics", "viewer", "operator", "reader", "deployer"],
  admin: contextRoles,
};

export function isContextRole(text: string | undefined): text is ContextRole {
  return contextRoles.includes(text as ContextRole);
}

/** Whether `role` has all rights of `required`. */
export function includesRole(role: ContextRole, required: ContextRole): boolean {
  return includedRoles[role].includes(required);
}

/**
 * Whether a role can be limited to namespaces. Older agents accept `admin` and `reader` and ignore a certificate's
 * namespaces, so these two roles are never limited.
 */
export function isLimitable(role: string): boolean {
  return isContextRole(role) && role !== "admin" && role !== "reader";
}

export function coversNamespace(
  { namespaces }: Pick<Grant, "namespaces">,
  namespace: string,
): boolean {
  return namespaces === undefined || namespaces.includes(namespace);
}

/** Formats a grant, such as `admin` or `deployer in shop, blog`. */
export function formatGrant({ role, namespaces }: Grant): string {
  return namespaces === undefined ? role : `${role} in ${namespaces.join(", ")}`;
}

/** Returns the options of `context create` that give a context these rights. */
export function formatGrantOptions({ role, namespaces = [] }: Grant): string {
  return [`--role ${role}`, ...namespaces.map((each) => `--namespace ${each}`)].join(" ");
}
