import type { TypeKind, TypeSummary } from "../../../api/mod.ts";
import type { NamespaceFlags, OutputFlags } from "../../parser/flags.ts";
import { lineWidth, painter } from "../../render/terminal/style.ts";
import { type Listing, printData } from "../../render/output.ts";
import { formatType } from "./format_type.ts";
import { wrapText } from "../../render/terminal/wrap.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";

export type TypeFlags = AgentFlags & NamespaceFlags & OutputFlags & { readonly kind?: TypeKind };

export async function listTypes(env: CliEnvironment, flags: TypeFlags): Promise<void> {
  const { namespace, kind = "node" } = flags;
  const query = { namespace, kind };
  await showRows(env, flags, (client) => client.call("types", { query }), listingOf(kind));
}

export async function showType(env: CliEnvironment, flags: TypeFlags, name: string): Promise<void> {
  const { namespace, kind } = flags;
  const input = { path: { name }, query: { namespace, kind } };
  const type = await withAgent(env, flags, (client) => client.call("type", input));
  if (flags.output === "json" || flags.output === "yaml") {
    return await printData(env, flags.output, type);
  }
  if (flags.output === "name") return env.stdout.write(`${nameOf(type)}\n`);
  const text = formatType(type, painter(env, env.stdout), flags.output === "wide");
  env.stdout.write(env.stdout.isTerminal ? wrapText(text, lineWidth(env, env.stdout)) : text);
}

function listingOf(kind: string): Listing<TypeSummary> {
  return {
    plural: `${kind} types`,
    name: nameOf,
    columns: [
      { title: "TYPE", of: (row) => row.name },
      { title: "PROFILE", of: (row) => row.profile },
      { title: "DERIVED FROM", sparse: true, of: ({ derivedFrom = "" }) => derivedFrom },
      { title: "DESCRIPTION", of: (row) => firstSentence(row.description ?? "") },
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
