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

/** Returns the namespace of a name that `formatServiceRef` has formatted. */
export function namespaceOfName(name: string): string {
  return name.includes("/") ? name.slice(0, name.indexOf("/")) : defaultNamespace;
}

/**
 * Names another service in a message about the service `subject`. A service of another namespace stays anonymous,
 * because contexts that are limited to the subject's namespace read the message.
 */
export function describeOtherService(
  other: ServiceRef,
  subject: ServiceRef,
  name: string = `service "${formatServiceRef(other)}"`,
): string {
  return other.namespace === subject.namespace ? name : "a service of another namespace";
}

/** Formats a service name: `shop`, or `team-a/shop` outside the default namespace. */
export function formatServiceRef(ref: ServiceRef): string {
  return ref.namespace === defaultNamespace ? ref.service : `${ref.namespace}/${ref.service}`;
}

export function isSameService(a: ServiceRef, b: ServiceRef): boolean {
  return a.namespace === b.namespace && a.service === b.service;
}
