import { formatServiceRef } from "../../base/mod.ts";
import type { StoryView } from "../../api/mod.ts";
import type { AgentFlags, NamespaceFlags, OutputFlags, WatchFlags } from "../flags.ts";
import type { Listing } from "../render/output.ts";
import { showRows } from "../show_rows.ts";
import type { Surroundings } from "../surroundings.ts";
import { listScope } from "./inventory.ts";

type SummaryFlags = AgentFlags & NamespaceFlags & OutputFlags & WatchFlags;

/** Implements `event list --summary`: one row per group of related events, oldest first. */
export async function listEventSummaries(
  env: Surroundings,
  flags: SummaryFlags,
  service: string | undefined,
  range: { readonly limit: number; readonly after?: string },
): Promise<void> {
  const query = { ...listScope(flags, service), ...range };
  await showRows(
    env,
    flags,
    async (client) => (await client.call("stories", { query })).toReversed(),
    summaryListing,
  );
}

const summaryListing: Listing<StoryView> = {
  plural: "events",
  name: (row) => row.id,
  isLog: true,
  columns: [
    { title: "AT", of: (row) => row.at },
    { title: "UNTIL", wide: true, of: (row) => row.until ?? "" },
    { title: "STATE", of: (row) => row.state },
    { title: "WHAT", of: (row) => row.title },
    { title: "MORE", of: (row) => row.more.join("; ") },
    { title: "SERVICE", wide: true, of: (row) => row.ref ? formatServiceRef(row.ref) : "" },
    { title: "HOST", wide: true, of: (row) => row.host ?? "" },
    { title: "BY", wide: true, of: (row) => row.by ?? "" },
  ],
};
