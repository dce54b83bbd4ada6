import type { AuditEntry } from "../../../api/mod.ts";
import { visibleLine } from "../../../base/mod.ts";
import type { QueryFlags, WatchFlags } from "../../parser/flags.ts";
import type { Listing } from "../../render/output.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";

export type AuditFlags = QueryFlags & WatchFlags & {
  readonly limit: number;
  readonly who?: string;
  readonly outcome?: AuditEntry["outcome"];
};

export async function showAudit(
  env: CliEnvironment,
  { limit, who, outcome, ...flags }: AuditFlags,
): Promise<void> {
  const query = { limit, who, outcome };
  await showRows(env, flags, (client) => client.call("audit", { query }), listing);
}

const listing: Listing<AuditEntry> = {
  plural: "records",
  name: (row) => row.at,
  key: (row) => JSON.stringify(row),
  isLog: true,
  columns: [
    { title: "AT", of: (row) => row.at },
    { title: "HOST", of: (row) => row.host },
    { title: "WHO", of: (row) => row.who },
    { title: "FROM", of: (row) => row.from },
    { title: "WHAT", of: (row) => row.what },
    { title: "SUBJECT", of: (row) => visibleLine(row.subject ?? "") },
    { title: "OUTCOME", of: (row) => row.outcome },
    { title: "CODE", sparse: true, of: (row) => row.code ?? "" },
    { title: "DETAILS", sparse: true, of: formatDetails },
  ],
};

/** Formats details as `name=value`. Callers choose the values, so a value must not look like another field or row. */
function formatDetails({ details = {} }: AuditEntry): string {
  return Object.entries(details).map(([name, value]) =>
    `${name}=${/^[\w.,:/@+-]+$/.test(value) ? value : visibleLine(JSON.stringify(value))}`
  ).join(" ");
}
