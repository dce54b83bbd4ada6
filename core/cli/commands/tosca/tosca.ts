import { exitCodeOf } from "../../../api/mod.ts";
import {
  didYouMean,
  fail,
  formatPosition,
  generatedName,
  joinPath,
  normalPath,
  parentOf,
  type Problem,
  type SourcePosition,
} from "../../../base/mod.ts";
import type { ArtifactFile, ProfileSource, SourceFiles } from "../../../tosca/mod.ts";
import { type LocatedInputs, readInputs, readLocatedInputs } from "../../client/deploy_request.ts";
import { convertCompose } from "../../compose/convert.ts";
import { type ComposeReview, reviewNotes } from "../../compose/differences.ts";
import { isCompose } from "../../compose/find_compose.ts";
import { generatedSources } from "../../compose/generated_sources.ts";
import { librarySources } from "./library_sources.ts";
import { builtInProfiles, withProfiles } from "./registered_profiles.ts";
import type { CliEnvironment } from "../../environment.ts";
import { isPackage, openPackage } from "../../files/archives.ts";
import { displayPath } from "../../files/import_access.ts";
import { findInLibrary } from "../../files/library.ts";
import { isUrl, RemoteFiles } from "../../files/remote_files.ts";
import { findTemplate } from "../../files/upload.ts";
import {
  type ComposeFlags,
  type ComposeProjectFlags,
  rejectComposeFlags,
} from "../../parser/compose_flags.ts";
import type { InputFlags } from "../../parser/flags.ts";
import { formatCount } from "../../render/count.ts";
import { formatDifferences } from "../../render/notes.ts";
import { printData } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { painter } from "../../render/terminal/style.ts";

export type CompileFlags = InputFlags & ComposeProjectFlags & {
  readonly output: "json" | "yaml";
  readonly format: "clout" | "puccini";
};

export interface ValidateFlags extends ComposeFlags {
  readonly output: "text" | "json" | "yaml";
}

export interface GraphFlags extends InputFlags, ComposeProjectFlags {
  readonly format: "dot" | "mermaid" | "svg";
}

export async function validateTemplate(
  env: CliEnvironment,
  flags: ValidateFlags,
  path: string,
): Promise<number> {
  const { entry, sources, locate, compose } = await openTemplate(env, flags, path);
  const { validate } = await import("../../../tosca/mod.ts");
  const { value, problems: found } = await withProfiles(
    env,
    sources,
    (each) => validate({ ...each, findArtifact: (path) => findArtifact(each.files, path) }),
  );
  const problems = [...compose?.problems ?? [], ...found.map(locate)];
  const code = exitCodeOf(problems);
  if (flags.output !== "text") {
    await printData(env, flags.output, {
      valid: code === 0,
      summary: value ?? null,
      problems,
      ...(compose && { notes: compose.notes }),
    });
    return code;
  }
  await printProblems(env, problems);
  env.stdout.write(formatDifferences(env, compose?.notes, painter(env, env.stdout)));
  if (code === 0 && value) {
    const parts = [
      formatCount(value.files, "file"),
      formatCount(value.nodes, "node"),
      formatCount(value.relationships, "relationship"),
    ];
    const name = entry === standardInput ? "standard input" : entry;
    env.stdout.write(`${name} is valid: ${parts.join(", ")}\n`);
  }
  return code;
}

export async function compileTemplate(
  env: CliEnvironment,
  flags: CompileFlags,
  path: string,
): Promise<number> {
  const { sources, locate, warnings = [] } = await openTemplate(env, flags, path);
  await printProblems(env, warnings);
  const { compile, toPucciniClout } = await import("../../../tosca/mod.ts");
  const { value, problems } = await withProfiles(env, sources, compile);
  await printProblems(env, problems.map(locate));
  if (value && flags.format === "puccini") {
    const { flatten } = await import("../../../clout/mod.ts");
    const { writeYaml } = await import("../../../yaml/mod.ts");
    const tree = toPucciniClout(flatten(value));
    const text = flags.output === "yaml"
      ? writeYaml(tree)
      : `${JSON.stringify(tree, (_, each) => typeof each === "bigint" ? Number(each) : each, 2)}\n`;
    env.stdout.write(text);
  } else if (value) {
    const { cloutToJson } = await import("../../../clout/mod.ts");
    await printData(env, flags.output, cloutToJson(value));
  }
  return exitCodeOf(problems);
}

export async function drawTemplate(
  env: CliEnvironment,
  flags: GraphFlags,
  path: string,
): Promise<number> {
  const { sources, locate, warnings = [] } = await openTemplate(env, flags, path);
  await printProblems(env, warnings);
  const { compile, toDot, toMermaid, toSvg } = await import("../../../tosca/mod.ts");
  const { value, problems } = await withProfiles(env, sources, compile);
  await printProblems(env, problems.map(locate));
  const draw = { dot: toDot, mermaid: toMermaid, svg: toSvg }[flags.format];
  if (value) env.stdout.write(draw(value));
  return exitCodeOf(problems);
}

export async function explainTemplate(
  env: CliEnvironment,
  flags: InputFlags & ComposeProjectFlags,
  path: string,
  node: string,
): Promise<number> {
  const { entry, sources, locate, formatPlace, warnings = [] } = await openTemplate(
    env,
    flags,
    path,
  );
  await printProblems(env, warnings);
  const { explain } = await import("../../../tosca/mod.ts");
  const { value: { nodes, templates }, problems } = await withProfiles(
    env,
    sources,
    (each) => explain(each, node),
  );
  await printProblems(env, problems.map(locate));
  if (!nodes) {
    if (exitCodeOf(problems) !== 0) return exitCodeOf(problems);
    fail("CLI_FILE", {
      what: `Cannot explain "${node}": "${entry}" has no such node template`,
      why: `It has ${templates.map((each) => `"${each}"`).join(", ")}`,
      fix: didYouMean(node, templates) ?? "Name one of them",
    });
  }
  const { formatToscaValue } = await import("./format_value.ts");
  for (const { id, types, values } of nodes) {
    env.stdout.write(`${id}: ${types[0]}\n`);
    for (const each of values) {
      const shown = each.value === undefined ? "not known" : formatToscaValue(each.value);
      const place = each.position ? `, ${formatPlace(each.position)}` : "";
      env.stdout.write(`  ${each.path} = ${shown}\n    ${each.origin}${place}\n`);
      if (each.expression) env.stdout.write(`    as ${each.expression}\n`);
    }
  }
  return exitCodeOf(problems);
}

interface CompilerSources {
  readonly files: SourceFiles;
  readonly entry: string;
  readonly profiles: readonly ProfileSource[];
  readonly substitutes?: readonly Pick<CompilerSources, "files" | "entry">[];
}

/** A template argument, ready for the compiler. */
interface OpenedTemplate {
  /** The name of the template in messages. */
  readonly entry: string;
  readonly sources: CompilerSources & Partial<LocatedInputs>;
  readonly locate: (problem: Problem) => Problem;
  readonly formatPlace: (position: SourcePosition) => string;
  readonly compose?: ComposeReview;
  /** The warnings of the conversion. `compose` contains them too. */
  readonly warnings?: readonly Problem[];
}

/** Finds a template, or generates the template of a compose project. */
async function openTemplate(
  env: CliEnvironment,
  flags: InputFlags & ComposeFlags,
  path: string,
): Promise<OpenedTemplate> {
  if (path === standardInput || !await isCompose(env, path)) {
    const builtIn = await findInLibrary(env, path);
    const entry = builtIn || path === standardInput ? path : await findTemplate(env, path);
    rejectComposeFlags(flags, path);
    const inputs = await readLocatedInputs(env, flags);
    const files = builtIn ? await librarySources(env, builtIn) : await compilerSources(env, entry);
    const sources = { ...files, ...inputs };
    return { entry, sources, locate: (problem) => problem, formatPlace: formatPosition };
  }
  const project = await convertCompose(env, path, {
    ...flags,
    variables: await readInputs(env, flags),
  });
  const { folder, result, warnings } = project;
  const profiles = await builtInProfiles(env);
  return {
    entry: path,
    sources: { ...generatedSources(env, folder, result.template), profiles },
    locate: (problem) => project.locate(problem, generatedName),
    formatPlace(position) {
      if (position.file !== generatedName) return formatPosition(position);
      const source = result.sourceOf(position.line, position.column);
      return source ? `${displayPath(env, source.file)}:${source.line}` : path;
    },
    warnings,
    compose: reviewNotes(env, project, flags.ignore),
  };
}

/** Returns the compiler's sources: access to the template and its neighbouring files, and the built-in profiles. */
async function compilerSources(env: CliEnvironment, entry: string): Promise<CompilerSources> {
  const profiles = await builtInProfiles(env);
  if (entry === standardInput) return { files: await pipedFiles(env), entry, profiles };
  const remote = new RemoteFiles(env);
  const failure = (path: string) => remote.failure(path);
  if (await isPackage(env, entry)) {
    const { files: inside, entry: root, others } = await openPackage(env, remote, entry);
    const files: typeof inside = {
      ...inside,
      read: async (path) =>
        await inside.read(path) ?? (isUrl(path) ? await remote.read(path) : undefined),
      failure: (path) => inside.failure?.(path) ?? failure(path),
    };
    const substitutes = others.map((each) => ({ files, entry: each }));
    return { files, entry: root, substitutes, profiles };
  }
  if (isUrl(entry)) {
    await remote.require(entry);
    return { files: { read: (path: string) => remote.read(path), failure }, entry, profiles };
  }
  const folder = parentOf(entry);
  const at = (path: string) => normalPath(joinPath(folder, path));
  const isFile = async (path: string) => (await env.files.stat(at(path)))?.kind === "file";
  return {
    files: {
      read: async (path: string) => {
        if (isUrl(path)) return await remote.read(path);
        return await isFile(path) ? await env.files.read(at(path)) : undefined;
      },
      isFolder: async (path) => (await env.files.stat(at(path) || "."))?.kind === "directory",
      label: (path: string) => isUrl(path) ? path : at(path),
      failure,
    },
    entry: entry.slice(folder === "" ? 0 : folder.length + 1),
    profiles,
  };
}

/** Looks up an artifact for validation. Remote artifacts are assumed to exist; only a deploy downloads them. */
async function findArtifact(files: SourceFiles, path: string): Promise<ArtifactFile | undefined> {
  if (isUrl(path)) return {};
  if (path.endsWith("/")) return await files.isFolder?.(path) ? {} : undefined;
  const bytes = await files.read(path);
  return bytes && { pieces: () => [bytes] };
}

/** The path that means standard input. */
const standardInput = "-";
const pipedBytesMax = 64 * 1024 * 1024;

/** Reads a template from stdin. Its imports are resolved against the working directory. */
async function pipedFiles(env: CliEnvironment) {
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let length = 0;
  for await (const chunk of env.stdin()) {
    chunks.push(Uint8Array.from(chunk));
    length += chunk.length;
    if (length > pipedBytesMax) {
      fail("CLI_FILE", {
        what: "Cannot read the template from standard input",
        why: `It is larger than ${pipedBytesMax >> 20} MiB`,
        fix: "Give the path of the file",
      });
    }
  }
  const piped = new Uint8Array(await new Blob(chunks).arrayBuffer());
  const isFile = async (path: string) => (await env.files.stat(path))?.kind === "file";
  return {
    read: async (path: string) =>
      path === standardInput ? piped : await isFile(path) ? await env.files.read(path) : undefined,
    label: (path: string) => path === standardInput ? "standard input" : path,
  };
}
