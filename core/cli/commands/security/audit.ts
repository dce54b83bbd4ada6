import type { AuditEntry } from "../../../api/mod.ts";
import type { QueryFlags } from "../../parser/flags.ts";
import type { Listing } from "../../render/output.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";

export async function showAudit(
  env: CliEnvironment,
  { limit, ...flags }: QueryFlags & { readonly limit: number },
): Promise<void> {
  const query = { limit };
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
    { title: "SUBJECT", of: (row) => row.subject ?? "" },
    { title: "OUTCOME", of: (row) => row.outcome },
    { title: "CODE", sparse: true, of: (row) => row.code ?? "" },
  ],
};
