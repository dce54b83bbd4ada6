import type { KeysView } from "../../../api/mod.ts";
import { fail } from "../../../base/mod.ts";
import { commandLine } from "../../render/command_line.ts";
import type { QueryFlags, WatchFlags } from "../../parser/flags.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { explainOldAgent, withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export async function listKeys(env: CliEnvironment, flags: QueryFlags & WatchFlags): Promise<void> {
  if (flags.watch) {
    return await showRows(
      env,
      flags,
      async (client) => (await client.call("keys", {})).hosts,
      listing,
    );
  }
  await print(env, flags, await withAgent(env, flags, (client) => client.call("keys", {})));
}

export async function rotateKeys(env: CliEnvironment, flags: QueryFlags): Promise<void> {
  await print(env, flags, await withAgent(env, flags, (client) => client.call("rotateKeys", {})));
}

export async function rotateAuthority(
  env: CliEnvironment,
  flags: QueryFlags & { readonly confirm?: boolean },
): Promise<void> {
  if (!flags.confirm) {
    fail("CLI_USAGE", {
      what: "Cannot replace the certificate authority without --confirm",
      why:
        "All contexts and join tokens stop working. New ones are created on a host of the cluster",
      fix: commandLine(env, flags, "cluster", "authority", "rotate", "--confirm"),
    });
  }
  const view = await withAgent(env, flags, (client) => client.call("rotateAuthority", {}))
    .catch(explainOldAgent("rotate the authority"));
  const { output } = flags;
  if (output === "json" || output === "yaml") return await printData(env, output, view);
  if (output === "name") return env.stdout.write(`${view.fingerprint}\n`);
  env.stdout.write(
    `All hosts have the new certificate authority, valid until ${view.until}, and a new gossip key\n` +
      "Create new contexts, and make a new backup of one host's trust directory\n",
  );
}

async function print(env: CliEnvironment, flags: QueryFlags, view: KeysView): Promise<void> {
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, view);
  }
  if (flags.output === "name") {
    return env.stdout.write(view.keys.map(({ id }) => `${id}\n`).join(""));
  }
  const keys = view.keys.map(({ id, isPrimary }) => isPrimary ? `${id} (in use)` : id);
  env.stdout.write(`Keys: ${keys.join(", ")}${formatRotation(env, view)}\n\n`);
  await printRows(env, flags.output, view.hosts, listing);
  if (view.revoked.length > 0) env.stdout.write("\nRevoked:\n");
  for (const { role, name, before } of view.revoked) {
    const what = role === "host" ? "host" : "context";
    env.stdout.write(`  ${what} "${name}": certificates issued before ${before}\n`);
  }
}

function formatRotation(env: CliEnvironment, { rotation }: KeysView): string {
  if (rotation === "none") return "";
  const stage = rotation === "added" ? "has added a key" : "uses a new key";
  return `; a rotation ${stage}. To resume it: khutulun ${withScope(env, "cluster key rotate")}`;
}

const listing: Listing<KeysView["hosts"][number]> = {
  plural: "hosts",
  name: (row) => row.host,
  columns: [
    { title: "HOST", of: (row) => row.host },
    { title: "GENERATION", of: (row) => row.generation === undefined ? "?" : `${row.generation}` },
    { title: "WHY", sparse: true, of: (row) => row.why ?? "" },
  ],
};
