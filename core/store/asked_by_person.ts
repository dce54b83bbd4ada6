import type { ServiceSpec } from "./documents.ts";

/** Whether a user made the request, rather than a program or an automatic rollback. Deletions are excluded. */
export function isAskedByPerson({ asked, rolledBack, deleting }: ServiceSpec): boolean {
  // Versions without `isProposed` recorded a reason only for requests from programs.
  const isProposed = asked.isProposed ?? asked.why !== undefined;
  return !isProposed && !rolledBack && !deleting;
}
