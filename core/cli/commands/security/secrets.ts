import { defaultNamespace, fail, formatServiceRef } from "../../../base/mod.ts";
import type { SecretView } from "../../../api/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import { askHidden } from "../../render/terminal/prompt.ts";
import { formatWarnings } from "../../render/impact.ts";
import { painter } from "../../render/terminal/style.ts";
import { commandLine } from "../../render/command_line.ts";
import type { NamespaceFlags, QueryFlags } from "../../parser/flags.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { readFile } from "../../files/user_files.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { parseSecretPath, type SecretPath } from "./secret_path.ts";

export type SecretFlags = QueryFlags & NamespaceFlags;

export type SecretSetFlags = SecretFlags & {
  readonly file?: string;
  readonly host?: readonly string[];
  readonly restart?: boolean;
  readonly timeout: number;
};

export type SecretShowFlags = SecretFlags & { readonly reveal?: boolean };

/** Above the agent's size limit for secrets. Stops reading early if a huge file is piped in by mistake. */
const valueBytesMax = 64 * 1_024;

/** Stores a secret. The value comes from stdin or a file, because other users can read command-line arguments. */
export async function setSecret(
  env: CliEnvironment,
  { file, host, restart, ...flags }: SecretSetFlags,
  name: string,
): Promise<number> {
  const path = parseSecretPath(name, flags.namespace);
  const value = file === undefined
    ? withoutLineBreak(await typedOrPiped(env, name))
    : await readValue(env, file);
  if (value.length === 0) {
    fail("CLI_USAGE", {
      what: `Cannot store the secret "${name}": its value is empty`,
      fix: `Pass the value on standard input or with --file: ${
        secretCommand(env, flags, "set", name, "--file", "FILE")
      }`,
    });
  }
  const body = { base64: value.toBase64(), ...(host && host.length > 0 && { only: [...host] }) };
  const view = await withAgent(
    env,
    flags,
    (client) => client.call("setSecret", { path, body }),
  );
  // The services with outdated instances are listed with the commands that restart them.
  const listed = view.outdated?.map(({ service }) => formatServiceRef({ ...view, service })) ?? [];
  const impact = view.impact?.filter(({ client = "" }) => !listed.includes(client));
  env.stderr.write(formatWarnings({ impact }, painter(env, env.stderr)));
  if (!restart || view.outdated === undefined) {
    await printSecret(env, flags, view);
    return exitCodes.ok;
  }
  const { restartOutdated } = await import("./restart_outdated.ts");
  await restartOutdated(env, flags, view);
  await printSecret(env, flags, await fetchSecret(env, flags, path));
  return exitCodes.ok;
}

/** Prints a secret, and the commands that restart the instances that have an earlier value. */
async function printSecret(
  env: CliEnvironment,
  flags: SecretFlags,
  view: SecretView,
): Promise<void> {
  await printRows(env, flags.output, [view], listing);
  if (flags.output !== "table" && flags.output !== "wide") return;
  printOutdated(env, flags, view);
  printClients(env, flags, view);
}

/** Lists the clients of the accounts that have a secret as their password. */
function printClients(env: CliEnvironment, flags: AgentFlags, { clients = [] }: SecretView): void {
  const hidden = "a service of another namespace";
  const current = clients.filter(({ isOutdated }) => !isOutdated)
    .map(({ ref }) => ref ? formatServiceRef(ref) : hidden);
  if (current.length > 0) {
    env.stderr.write(`These clients have a current copy of the password: ${current.join(", ")}\n`);
  }
  const commands = clients.filter(({ isOutdated }) => isOutdated).map(({ ref }) =>
    `  ${
      ref ? commandLine(env, flags, "service", "deploy", formatServiceRef(ref)) : `# ${hidden}`
    }\n`
  );
  if (commands.length === 0) return;
  env.stderr.write(
    `These clients have an earlier password. When their server accepts the new one, run:\n${
      commands.join("")
    }`,
  );
}

/** Prints the commands that restart the instances that have an earlier value of a secret. */
export function printOutdated(env: CliEnvironment, flags: AgentFlags, view: SecretView): void {
  const { namespace, outdated } = view;
  if (outdated === undefined) return;
  const commands = outdated.map(({ service, instances }) => {
    const name = formatServiceRef({ namespace, service });
    return `  ${commandLine(env, flags, "service", "restart", name, ...instances)}\n`;
  });
  env.stderr.write(
    `These instances started with an earlier value. To restart them:\n${commands.join("")}`,
  );
}

export async function listSecrets(env: CliEnvironment, flags: SecretFlags): Promise<void> {
  const query = { namespace: flags.namespace };
  await showRows(env, flags, (client) => client.call("secrets", { query }), listing);
}

export async function showSecret(
  env: CliEnvironment,
  { reveal, ...flags }: SecretShowFlags,
  name: string,
): Promise<void> {
  const path = parseSecretPath(name, flags.namespace);
  if (reveal) {
    const { base64 } = await withAgent(
      env,
      flags,
      (client) => client.call("revealSecret", { path }),
    );
    return env.stdout.writeBytes(Uint8Array.fromBase64(base64));
  }
  const view = await fetchSecret(env, flags, path);
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, view);
  }
  await printSecret(env, flags, view);
}

async function fetchSecret(
  env: CliEnvironment,
  flags: SecretFlags,
  { name, namespace }: SecretPath,
): Promise<SecretView> {
  const all = await withAgent(
    env,
    flags,
    (client) => client.call("secrets", { query: { namespace } }),
  );
  return all.find((each) => each.name === name) ?? fail("TRUST_SECRET_UNKNOWN", {
    what: `There is no secret "${namespace}/${name}"`,
    fix: `To list them: ${secretCommand(env, { ...flags, namespace }, "list")}`,
  });
}

export async function removeSecret(
  env: CliEnvironment,
  flags: SecretFlags,
  name: string,
): Promise<void> {
  const path = parseSecretPath(name, flags.namespace);
  await withAgent(env, flags, (client) => client.call("removeSecret", { path }));
  env.stdout.write(`Removed secret "${path.namespace}/${path.name}"\n`);
}

/** Formats a `secret` command for a hint, with the namespace of the current command. */
function secretCommand(
  env: CliEnvironment,
  flags: SecretFlags,
  ...words: readonly string[]
): string {
  const { namespace = defaultNamespace } = flags;
  const option = namespace === defaultNamespace ? [] : ["--namespace", namespace];
  return commandLine(env, flags, "secret", ...words, ...option);
}

function typedOrPiped(env: CliEnvironment, name: string): Promise<Uint8Array> {
  return env.terminal === undefined
    ? readInput(env, name)
    : askHidden(env, `Value of the secret "${name}" (it is not shown): `);
}

async function readInput(env: CliEnvironment, name: string): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of env.stdin()) {
    length += chunk.length;
    if (length > valueBytesMax) tooLarge(name);
    chunks.push(chunk);
  }
  return new Uint8Array(await new Blob(chunks as Uint8Array<ArrayBuffer>[]).arrayBuffer());
}

async function readValue(env: CliEnvironment, path: string): Promise<Uint8Array> {
  const info = await env.files.stat(path);
  if (info?.kind === "file" && info.sizeBytes > valueBytesMax) tooLarge(path);
  const value = await readFile(env, path);
  return value.length > valueBytesMax ? tooLarge(path) : value;
}

/** Strips the trailing line break that `echo` and editors add. */
function withoutLineBreak(value: Uint8Array): Uint8Array {
  return value.at(-1) === 10 ? value.subarray(0, value.at(-2) === 13 ? -2 : -1) : value;
}

function tooLarge(name: string): never {
  fail("CLI_FILE", {
    what: `Cannot store "${name}" as a secret: it is larger than ${valueBytesMax} bytes`,
    fix: "Encrypt large files yourself, and store only their key as a secret",
  });
}

const listing: Listing<SecretView> = {
  plural: "secrets",
  name: (row) => row.name,
  columns: [
    { title: "NAMESPACE", of: (row) => row.namespace },
    { title: "SECRET", of: (row) => row.name },
    { title: "GENERATION", of: (row) => String(row.generation) },
    { title: "SET", of: (row) => row.at },
    { title: "BY", of: (row) => row.by },
    { title: "HOSTS", of: (row) => row.hosts.join(", ") },
  ],
};
