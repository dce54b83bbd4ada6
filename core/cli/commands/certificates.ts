import { formatServiceRef } from "../../base/mod.ts";
import type { AgentFlags, NamespaceFlags, OutputFlags, WatchFlags } from "../flags.ts";
import { soon } from "../render/times.ts";
import { showRows } from "../show_rows.ts";
import type { Surroundings } from "../surroundings.ts";
import { withAgent } from "../with_agent.ts";
import { scopeOf } from "./inventory.ts";

export async function listCertificates(
  it: Surroundings,
  flags: AgentFlags & NamespaceFlags & OutputFlags & WatchFlags,
  service?: string,
): Promise<void> {
  const query = scopeOf(flags, service);
  await showRows(it, flags, (client) => client.call("certificates", { query }), {
    plural: "certificates",
    first: `To make one, add a node to a template: ${it.program} type show Certificate`,
    name: (row) => `${formatServiceRef(row.ref)} ${row.node}`,
    steady: ({ next: _, ...row }) => row,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "NODE", of: (row) => row.node },
      { title: "NAMES", of: (row) => row.names.join(" ") },
      { title: "ISSUER", of: (row) => URL.parse(row.acme ?? "")?.host ?? "this cluster" },
      { title: "STATE", of: (row) => row.state },
      { title: "ENDS", of: (row) => row.state === "valid" ? soon(row.until!, it.nowMs()) : "" },
      { title: "RENEWAL", of: (row) => row.next ? soon(row.next, it.nowMs()) : "" },
      { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
    ],
  });
}

export async function printAuthority(it: Surroundings, flags: AgentFlags): Promise<void> {
  const answer = await withAgent(it, flags, (client) => client.call("certificateAuthority", {}));
  it.stdout.write(answer.certificate);
}
