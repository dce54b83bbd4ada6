/** The value that `readServiceStatuses` returns for a service, and that all views format. */
import * as z from "zod";
import {
  asClause,
  type Message,
  message,
  messageOf,
  type ProblemParts,
  type ServicePhase,
  type ServiceRef,
  type WithParts,
  withParts,
} from "../../../base/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import { type Infer, messageParts } from "../../runtime/api/schemas.ts";

/** `why` and the overview trace these causes through the instances' dependencies, instead of showing them unchanged. */
const tracedKinds = ["instances", "host", "job", "change"] as const;

export const serviceCauseKinds = [
  ...tracedKinds,
  "exited",
  "connection",
  "server",
  "account",
  "front",
  "site",
  "path",
  "replicas",
  "disk",
  "certificate",
  "script",
] as const;

export const serviceCause = z.strictObject({
  /** Does not change while the cause persists. Services that share a cause have the same id. */
  id: z.string(),
  kind: z.enum(serviceCauseKinds),
  title: z.string(),
  why: z.string().optional(),
  fix: z.string().optional(),
  parts: messageParts.optional(),
  /** The id of the host that has the fault. */
  host: z.string().optional(),
  /** Set if the cause affects only these sites of the service. */
  urls: z.array(z.string()).readonly().optional(),
  since: z.string().optional(),
  /** The cause does not change the service's phase. */
  isWarning: z.literal(true).optional(),
}).meta({ id: "ServiceCause", description: "A reason that a service is not ready, or a warning" });
export type ServiceCause = Infer<typeof serviceCause>;

export interface ServiceStatus {
  readonly phase: ServicePhase;
  readonly causes: readonly ServiceCause[];
}

export interface FoundCause {
  readonly ref: ServiceRef;
  readonly cause: ServiceCause;
}

/** Returns an id that is stable for a kind of cause and its grouping key. */
export function causeId(kind: string, key: string): string {
  return `${kind}-${sha256(key).slice(-12)}`;
}

/** Causes of the same kind and `key` are one cause in the overview. */
export function causeOf(
  kind: ServiceCause["kind"],
  key: string,
  found: Pick<ProblemParts, "what" | "why" | "fix"> & WithParts,
): ServiceCause {
  const [why, fix] = [messageOf(found, "why"), messageOf(found, "fix")];
  const title = messageOf(found, "what");
  return withParts({
    id: causeId(kind, key),
    kind,
    title,
    ...(why && { why }),
    ...(fix && { fix }),
  });
}

export function isTraced({ kind }: ServiceCause): boolean {
  return tracedKinds.some((each) => each === kind);
}

export function describeCause(cause: ServiceCause): Message {
  const why = messageOf(cause, "why");
  return message(messageOf(cause, "title"), why ? message(": ", asClause(why)) : "");
}

/** Returns the most important reason that a service is not ready. */
export function mainCause({ causes }: Pick<ServiceStatus, "causes">): ServiceCause | undefined {
  return causes.find(({ isWarning }) => !isWarning);
}
