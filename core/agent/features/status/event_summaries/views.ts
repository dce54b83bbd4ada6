import * as z from "zod";
import type { ServiceRef } from "../../../../base/mod.ts";
import { type Infer, serviceRef, texts } from "../../../runtime/api/schemas.ts";

export const eventSummary = z.strictObject({
  /** The id of the first event. */
  id: z.string(),
  at: z.string(),
  /** Absent if the summary covers a single moment or is not finished. */
  until: z.string().optional(),
  state: z.enum(["ready", "waits", "failed", "stopped", "moved"]),
  title: z.string(),
  more: texts,
  ref: serviceRef.optional(),
  item: z.string().optional(),
  host: z.string().optional(),
  by: z.string().optional(),
}).meta({ id: "Story", description: "A summary of the events that share one cause" });
export type EventSummaryView = Infer<typeof eventSummary>;

export interface EventSummaryFilter {
  readonly namespace?: string;
  /** The namespaces to which the caller is limited. */
  readonly namespaces?: readonly string[];
  /** Omits property values, which can come from inputs. */
  readonly hidesValues?: boolean;
  /** Also matches host summaries that affected this service. */
  readonly ref?: ServiceRef;
  readonly host?: string;
  /** An RFC 3339 time. Matches summaries that have an event after this time. */
  readonly after?: string;
  readonly limit?: number;
}
