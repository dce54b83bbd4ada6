/**
 * Whether a text is a DNS label (RFC 1123, section 2.1). Names of namespaces, services and hosts must be DNS labels.
 */
export function isDnsLabel(text: string): boolean {
  return /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(text);
}

/** The namespace used if a request names no namespace. */
export const defaultNamespace = "default";

/** Packages in this namespace are visible in all namespaces. */
export const commonNamespace = "common";

/** Identifies a service by namespace and name. Both are DNS labels. */
export interface ServiceRef {
  readonly namespace: string;
  readonly service: string;
}

/** Formats a service name: `shop`, or `team-a/shop` outside the default namespace. */
export function formatServiceRef(ref: ServiceRef): string {
  return ref.namespace === defaultNamespace ? ref.service : `${ref.namespace}/${ref.service}`;
}
