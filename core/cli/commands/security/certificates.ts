import { fail, formatServiceRef, message, suggest } from "../../../base/mod.ts";
import type { NamespaceFlags, OutputFlags, WatchFlags } from "../../parser/flags.ts";
import { waitFor } from "../../client/wait.ts";
import { printData } from "../../render/output.ts";
import { soon } from "../../render/times.ts";
import type { ChangeFlags } from "../../parser/service_flags.ts";
import { listScope, parseRef } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, explainOldAgent, withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export async function listCertificates(
  env: CliEnvironment,
  flags: AgentFlags & NamespaceFlags & OutputFlags & WatchFlags,
  service?: string,
): Promise<void> {
  const query = listScope(flags, service);
  await showRows(env, flags, (client) => client.call("certificates", { query }), {
    plural: "certificates",
    emptyHint: `To create one, add a node to a template: ${env.program} ${
      withScope(env, "type show Certificate")
    }`,
    name: (row) => `${formatServiceRef(row.ref)} ${row.site ?? row.node}`,
    comparable: ({ next: _, ...row }) => row,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "NODE", of: (row) => row.node },
      { title: "NAMES", of: (row) => row.names.join(" ") },
      { title: "ISSUER", of: issuerOf },
      { title: "STATE", of: (row) => row.state },
      { title: "ENDS", of: (row) => row.state === "valid" ? soon(row.until!, env.nowMs()) : "" },
      {
        title: "IN USE",
        sparse: true,
        of: ({ previous }) =>
          previous
            ? `previous (${previous.names.join(" ")}), ends ${soon(previous.until, env.nowMs())}`
            : "",
      },
      { title: "RENEWAL", of: (row) => row.next ? soon(row.next, env.nowMs()) : "" },
      { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
    ],
  });
}

export async function renewCertificates(
  env: CliEnvironment,
  flags: ChangeFlags,
  service: string,
  node?: string,
): Promise<void> {
  const ref = parseRef(service, flags.namespace);
  const name = formatServiceRef(ref);
  const path = { namespace: ref.namespace, name: ref.service };
  let rows = await withAgent(
    env,
    flags,
    (client) => client.call("renewCertificates", { path, body: { node } }),
  ).catch(explainOldAgent("renew certificates"));
  let late = flags.wait ? rows.find(({ renewing }) => renewing) : undefined;
  if (late) {
    env.stderr.write(`Waiting for ${issuerOf(late)} to issue the certificate\n`);
    await waitFor(env, flags, {
      async step({ client, signal }) {
        rows = (await client.call("certificates", { query: ref }, signal)).filter((row) =>
          !row.secret && (node === undefined || row.node === node || row.site === node)
        );
        late = rows.find(({ renewing }) => renewing);
        return late ? undefined : true;
      },
      unfinished: (when) => ({
        what: `Certificate "${late!.site ?? late!.node}" of "${name}" is not renewed ${when}`,
        why: rows.find(({ why }) => why)?.why,
        fix: message(
          "The renewal continues in the agents. See: ",
          suggest(`certificate list ${name}`),
        ),
      }),
    });
  }
  const failed = rows.find(({ why }) => why);
  if (failed) {
    fail("TRUST_ACME", {
      what: `Cannot renew certificate "${failed.site ?? failed.node}" of "${name}"`,
      why: failed.why,
      fix: message("See: ", suggest("cluster status"), ". The agents retry the order"),
    });
  }
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, rows);
  }
  for (const { renewing, until, ...row } of rows) {
    const node = row.site ?? row.node;
    const text = renewing
      ? `Requested the renewal of certificate "${node}" of "${name}"`
      : `Renewed certificate "${node}" of "${name}": it is valid until ${until}`;
    env.stdout.write(`${flags.output === "name" ? `${name} ${node}` : text}\n`);
  }
}

function issuerOf({ acme, secret }: { readonly acme?: string; readonly secret?: string }): string {
  if (secret) return `secret ${secret}`;
  return URL.parse(acme ?? "")?.host ?? "this cluster";
}

export async function printAuthority(env: CliEnvironment, flags: AgentFlags): Promise<void> {
  const answer = await withAgent(env, flags, (client) => client.call("certificateAuthority", {}));
  env.stdout.write(answer.certificate);
}
