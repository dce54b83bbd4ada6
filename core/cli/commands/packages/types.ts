import type { TypeKind, TypeSummary } from "../../../api/mod.ts";
import type { NamespaceFlags, OutputFlags, WatchFlags } from "../../parser/flags.ts";
import { lineWidth, painter } from "../../render/terminal/style.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { isWithoutCluster } from "../../client/no_cluster.ts";
import type { BuiltInTypes } from "./built_in_types.ts";
import { withRealisticExample } from "./type_examples.ts";
import { formatType } from "./format_type.ts";
import { wrapText } from "../../render/terminal/wrap.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { joinLines } from "../../render/table/one_line.ts";

export type TypeFlags = AgentFlags & NamespaceFlags & OutputFlags & { readonly kind?: TypeKind };

export async function listTypes(env: CliEnvironment, flags: TypeFlags): Promise<void> {
  const { namespace, kind = "node" } = flags;
  const query = { namespace, kind };
  try {
    await showRows(env, flags, (client) => client.call("types", { query }), listingOf(kind));
  } catch (error) {
    const types = await builtInTypesAfter(error, env, flags);
    await printRows(env, flags.output, await types.list(kind), listingOf(kind));
  }
}

export async function showType(env: CliEnvironment, flags: TypeFlags, name: string): Promise<void> {
  const { namespace, kind } = flags;
  const input = { path: { name }, query: { namespace, kind } };
  const type = withRealisticExample(
    await withAgent(env, flags, (client) => client.call("type", input))
      .catch(async (error) => (await builtInTypesAfter(error, env, flags)).show(name, kind)),
  );
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, type);
  }
  if (flags.output === "name") return env.stdout.write(`${nameOf(type)}\n`);
  const text = formatType(type, painter(env, env.stdout), flags.output === "wide");
  env.stdout.write(env.stdout.isTerminal ? wrapText(text, lineWidth(env, env.stdout)) : text);
}

/**
 * Falls back to the built-in types on a machine without a cluster. Any other error is rethrown, because a cluster may
 * have more types, and a script must not mistake a partial list for the complete list.
 */
async function builtInTypesAfter(
  error: unknown,
  env: CliEnvironment,
  flags: TypeFlags & WatchFlags,
): Promise<BuiltInTypes> {
  if (flags.watch || !await isWithoutCluster(error, env, flags)) throw error;
  env.stderr.write("No agent is running, so only built-in types are shown\n");
  const { BuiltInTypes } = await import("./built_in_types.ts");
  return new BuiltInTypes(await env.profiles());
}

function listingOf(kind: string): Listing<TypeSummary> {
  return {
    plural: `${kind} types`,
    name: nameOf,
    columns: [
      { title: "TYPE", of: (row) => row.name },
      { title: "PROFILE", of: (row) => row.profile },
      { title: "DERIVED FROM", sparse: true, of: ({ derivedFrom = "" }) => derivedFrom },
      { title: "DESCRIPTION", of: (row) => firstSentence(joinLines(row.description ?? "")) },
    ],
  };
}

/** Returns `PROFILE::NAME`, because several profiles may define a type with the same name. */
function nameOf({ profile, name }: TypeSummary): string {
  return `${profile}::${name}`;
}

function firstSentence(text: string): string {
  return /^.*?[.](?= |$)/s.exec(text)?.[0].slice(0, -1) ?? text;
}
