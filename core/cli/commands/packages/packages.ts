import { commonNamespace, defaultNamespace, fail } from "../../../base/mod.ts";
import type { PackageView } from "../../../api/mod.ts";
import type { NamespaceFlags, OutputFlags, WatchFlags } from "../../parser/flags.ts";
import { painter, tableColumnsMax } from "../../render/terminal/style.ts";
import { type Listing, printData } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { table } from "../../render/table/table.ts";
import { ago } from "../../render/times.ts";
import { contextNamespace } from "../../client/context_namespace.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { isLibraryName } from "../../files/library.ts";
import { uploadFolder, uploadPlugin, uploadTemplate } from "../../files/upload.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { withSources } from "../../client/with_upload.ts";
import { joinLines } from "../../render/table/one_line.ts";

export type PackageKind = "template" | "profile" | "plugin";

export type PackageFlags = AgentFlags & NamespaceFlags & OutputFlags;

export type TemplateListFlags = PackageFlags & WatchFlags & { readonly library?: boolean };

export type RegisterFlags = PackageFlags & { readonly name?: string };

/**
 * Without `--namespace`, templates go to the context's or the default namespace, and profiles and plugins are shared by all namespaces.
 */
async function namespaceOf(
  env: CliEnvironment,
  kind: PackageKind,
  flags: AgentFlags & NamespaceFlags,
): Promise<string> {
  if (kind !== "template") return flags.namespace ?? commonNamespace;
  return flags.namespace ?? await contextNamespace(env, flags) ?? defaultNamespace;
}

const uploads = { template: uploadTemplate, profile: uploadFolder, plugin: uploadPlugin } as const;

export function registerPackage(kind: PackageKind) {
  return async (env: CliEnvironment, flags: RegisterFlags, path: string): Promise<void> => {
    const source = await uploads[kind](env, path);
    const input = {
      path: { kind, namespace: await namespaceOf(env, kind, flags) },
      body: { upload: source.upload, name: flags.name ?? nameOf(kind, source.upload.entry) },
    };
    const answer = await withSources(
      env,
      flags,
      { source, ref: input.path },
      (client) => client.call("register", input),
    );
    await printProblems(env, answer.problems.map(source.toLocalPaths));
    const { name, digest } = answer.package;
    if (flags.output === "json" || flags.output === "yaml") {
      return await printData(env, flags.output, answer);
    }
    if (flags.output === "name") return env.stdout.write(`${name}\n`);
    env.stdout.write(
      answer.changed
        ? `Registered ${kind} "${name}" (${shortDigest(digest)})\n`
        : `No changes: ${kind} "${name}" is up to date\n`,
    );
    for (const line of answer.reach ?? []) env.stdout.write(`  ${line}\n`);
  };
}

/** Returns the default name of a template: its file name. Profiles and plugins declare their own names. */
function nameOf(kind: PackageKind, entry: string | undefined): string | undefined {
  return kind === "template" ? entry?.replace(/^.*\//, "").replace(/\.ya?ml$/, "") : undefined;
}

export function listPackages(kind: PackageKind) {
  return async (env: CliEnvironment, flags: PackageFlags): Promise<void> => {
    const input = { path: { kind }, query: { namespace: flags.namespace } };
    await showRows(env, flags, (client) => client.call("packages", input), listing(env, kind));
  };
}

/** Lists the registered templates, followed by the library. The formats for scripts contain only one of the two lists. */
export async function listTemplates(env: CliEnvironment, flags: TemplateListFlags): Promise<void> {
  const { listLibrary } = await import("./library.ts");
  if (flags.library) {
    if (!flags.watch) return await listLibrary(env, flags);
    fail("CLI_USAGE", {
      what: "Cannot use --library and --watch together",
      why: "The library is part of the executable, and does not change",
    });
  }
  await listPackages("template")(env, flags);
  if (flags.watch || (flags.output !== "table" && flags.output !== "wide")) return;
  env.stdout.write("\n");
  await listLibrary(env, flags);
}

export function showPackage(kind: PackageKind) {
  return async (env: CliEnvironment, flags: PackageFlags, name: string): Promise<void> => {
    if (kind === "template" && isLibraryName(name)) {
      return await (await import("./library.ts")).showLibraryTemplate(env, flags, name);
    }
    const path = { kind, namespace: await namespaceOf(env, kind, flags), name };
    const detail = await withAgent(env, flags, (client) => client.call("package", { path }));
    if (flags.output === "json" || flags.output === "yaml") {
      return await printData(env, flags.output, detail);
    }
    if (flags.output === "name") return env.stdout.write(`${detail.name}\n`);
    const paint = painter(env, env.stdout);
    const users = detail.usedBy.length > 0 ? detail.usedBy.join(", ") : "no service";
    env.stdout.write([
      `${paint("bold", detail.name)} in namespace ${detail.namespace}\n`,
      detail.description ? `${detail.description}\n` : "",
      `digest      ${detail.digest}\n`,
      `registered  ${detail.registered}\n`,
      `used by     ${users}\n\n`,
      table(
        detail.files,
        [
          { title: "FILE", of: (file) => file.path },
          { title: "BYTES", of: (file) => String(file.sizeBytes) },
        ],
        paint,
        tableColumnsMax(env),
      ),
    ].join(""));
  };
}

export function removePackage(kind: PackageKind) {
  return async (
    env: CliEnvironment,
    flags: AgentFlags & NamespaceFlags,
    name: string,
  ): Promise<void> => {
    if (kind === "template" && isLibraryName(name)) {
      fail("CLI_USAGE", {
        what: `Cannot remove "${name}"`,
        why: "The library is part of the executable. Only registered templates can be removed",
      });
    }
    const path = { kind, namespace: await namespaceOf(env, kind, flags), name };
    await withAgent(env, flags, (client) => client.call("removePackage", { path }));
    env.stdout.write(`Removed ${kind} "${name}"\n`);
  };
}

function listing(env: CliEnvironment, kind: PackageKind): Listing<PackageView> {
  return {
    plural: kind === "template" ? "registered templates" : `${kind}s`,
    name: (row) => row.name,
    columns: [
      { title: kind.toUpperCase(), of: (row) => row.name },
      { title: "NAMESPACE", of: (row) => row.namespace },
      { title: "DIGEST", of: (row) => shortDigest(row.digest) },
      { title: "REGISTERED", of: (row) => ago(row.registered, env.nowMs()) },
      { title: "USED BY", of: (row) => row.usedBy.join(", ") },
      { title: "DESCRIPTION", wide: true, of: (row) => joinLines(row.description ?? "") },
    ],
  };
}

function shortDigest(digest: string): string {
  return digest.replace(/^sha256:/, "").slice(0, 12);
}
