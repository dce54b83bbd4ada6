/** Selects the entries of a Folder artifact. No file is read except the ignore file, so that a limit is reported quickly. */
import {
  defaultModeOf,
  fail,
  findEscapingLink,
  type FolderEntry,
  folderLimits,
  folderPatterns,
  formatBytes,
  isEnvFile,
  joinPath,
  parentOf,
} from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { awaitRead, readFile } from "../files/user_files.ts";
import {
  decidingRule,
  hasExceptionBelow,
  type IgnoreRule,
  parseIgnoreRules,
} from "./ignore_rules.ts";

/** In order of preference. */
const ignoreNames = [".containerignore", ".dockerignore"];
const namesShownMax = 5;
/** Copies of env files, and the file of direnv. */
const envLikeName =
  /^#?\.env(rc|[-_~# ](?!example|sample|dist|template))|\.env(~|\.(bak|old|orig|save|swp))$/;

export interface Selection {
  /** Patterns that follow those of the ignore file. */
  readonly patterns?: readonly string[];
  /** Paths in the folder that are left out, such as the template itself. */
  readonly omitted?: ReadonlySet<string>;
  /** Receives the stamps of the selected files, by path. */
  readonly stamps?: Map<string, string>;
  /** Set for a build context, which keeps its modes and all links. Receives the build files that are selected although ignored. */
  readonly ignoredBuildFiles?: string[];
}

/** Returns a folder's entries in a fixed order, and reports the env files that are left out. */
export async function listFolder(
  env: CliEnvironment,
  folder: string,
  { patterns = [], omitted, stamps, ignoredBuildFiles }: Selection = {},
): Promise<FolderEntry[]> {
  const { ignoreFile, lines } = await readIgnoreFile(env, folder);
  const fileRules = parseIgnoreRules(lines, `"${ignoreFile}"`);
  const givenRules = [
    ...fileRules,
    ...parseIgnoreRules(patterns, `the property "exclude" of the folder "${folder}"`),
  ];
  const isContext = ignoredBuildFiles !== undefined;
  // As in Docker, a build context includes `.git`.
  const rules = isContext ? givenRules : withoutGit(givenRules);
  const buildRules = isContext
    ? rules.slice(fileRules.length, fileRules.length + folderPatterns("context", []).length)
    : [];
  const refuse = (why: string, fix: string): never =>
    fail("CLI_FILE", { what: `Cannot upload the folder "${folder}"`, why, fix });
  const entries: FolderEntry[] = [];
  const [special, withheld, suspect]: string[][] = [[], [], []];
  let totalBytes = 0;

  const visit = async (directory: string): Promise<void> => {
    const local = joinPath(folder, directory);
    const found = await awaitRead(local, env.files.entries(local), {
      fix: `Make the directory readable, or add it to "${ignoreFile}"`,
    });
    for (const { name, kind, sizeBytes, executable, mode, target, stamp } of found) {
      const path = directory === "" ? name : `${directory}/${name}`;
      const rule = decidingRule(rules, path);
      const isIgnored = rule?.isException === false;
      if (omitted?.has(path)) continue;
      if (
        rule && buildRules.includes(rule) && directory === "" &&
        decidingRule(fileRules, path)?.isException === false
      ) ignoredBuildFiles!.push(path);
      const hasOwnMode = (kind: FolderEntry[0]): boolean =>
        isContext && mode !== undefined && mode !== defaultModeOf(kind);
      if (kind === "directory") {
        if (isIgnored && !hasExceptionBelow(rules, path)) continue;
        const count = entries.push(hasOwnMode(kind) ? [kind, path, null, mode] : [kind, path]);
        await visit(path);
        if (isIgnored && entries.length === count) entries.pop();
      } else if (isIgnored) continue;
      else if (kind === "other") special.push(path);
      else if (kind === "link") entries.push(["link", path, target!]);
      else if (isEnvFile(path) && !namesEnvFile(rule)) withheld.push(path);
      else {
        const entry = [executable ? "executable" : "file", path, sizeBytes] as const;
        entries.push(hasOwnMode(entry[0]) ? [...entry, mode] : entry);
        if (envLikeName.test(name) && !namesEnvFile(rule)) suspect.push(path);
        totalBytes += sizeBytes;
        if (stamp !== undefined) stamps?.set(path, stamp);
      }
      const excess = excessOf(entries, totalBytes);
      if (excess) refuse(excess, `Add the directories that are not needed to "${ignoreFile}"`);
    }
  };
  await visit("");

  if (special.length > 0) {
    refuse(
      `Sockets, pipes and devices cannot be uploaded: ${listed(special)}`,
      `Remove them, or add them to "${ignoreFile}"`,
    );
  }
  const escaping = isContext ? undefined : escapingLinkIn(entries);
  if (escaping !== undefined) {
    refuse(
      `The link "${escaping.path}" to "${escaping.target}" does not stay inside the folder`,
      `Replace the link with a copy or a relative link, or add it to "${ignoreFile}"`,
    );
  }
  if (withheld.length > 0) {
    const names = listed(withheld.map((path) => joinPath(folder, path)));
    env.stderr.write(
      `warning: env files may contain passwords, and are not uploaded: ${names}\n` +
        `  To upload one in clear text, add "!${withheld[0]}" to "${ignoreFile}". ` +
        `To hide this warning, add "${withheld[0]}".\n`,
    );
  }
  if (suspect.length > 0) {
    env.stderr.write(
      `warning: these files may contain passwords, and are uploaded in clear text: ${
        listed(suspect.map((path) => joinPath(folder, path)))
      }\n` +
        `  To leave one out, add "${suspect[0]}" to "${ignoreFile}". To hide this warning, add "!${
          suspect[0]
        }".\n`,
    );
  }
  return entries;
}

export function escapingLinkIn(
  entries: readonly FolderEntry[],
): Record<"path" | "target", string> | undefined {
  const links = new Map(entries.flatMap((it) => it[0] === "link" ? [[it[1], it[2]]] : []));
  const path = findEscapingLink(links);
  return path === undefined ? undefined : { path, target: links.get(path)! };
}

/** Adds a rule that leaves out Git's data. Only an exception that names `.git` overrides the rule. */
function withoutGit(rules: readonly IgnoreRule[]): readonly IgnoreRule[] {
  const first = rules.findIndex(({ isException, pattern }) =>
    isException && pattern.split("/").includes(".git")
  );
  const added = parseIgnoreRules(["**/.git"], "the default rules");
  return rules.toSpliced(first < 0 ? rules.length : first, 0, ...added);
}

/** An exception for a whole directory is no decision about the env files in the directory. */
function namesEnvFile(rule: IgnoreRule | undefined): boolean {
  return rule !== undefined && rule.pattern.split("/").at(-1)!.includes(".env");
}

async function readIgnoreFile(
  env: CliEnvironment,
  folder: string,
): Promise<{ readonly ignoreFile: string; readonly lines: readonly string[] }> {
  for (const ignoreFile of ignoreNames.map((name) => joinPath(folder, name))) {
    if ((await env.files.stat(ignoreFile))?.kind !== "file") continue;
    const text = new TextDecoder().decode(await readFile(env, ignoreFile));
    // In these forms no pattern would match, and every file would be uploaded.
    if (/\0|\r[^\r\n]/.test(text)) {
      fail("CLI_FILE", {
        what: `Cannot read "${ignoreFile}"`,
        why: text.includes("\0") ? "It is not UTF-8" : "Its lines end with a carriage return only",
        fix: "Save it as UTF-8, with Unix or Windows line endings",
      });
    }
    return { ignoreFile, lines: text.split("\n") };
  }
  return { ignoreFile: joinPath(folder, ignoreNames[1]), lines: [] };
}

/** Describes the exceeded limit and the largest top-level directories, or returns `undefined` within the limits. */
function excessOf(entries: readonly FolderEntry[], totalBytes: number): string | undefined {
  const isTooMany = entries.length > folderLimits.entriesMax;
  if (!isTooMany && totalBytes <= folderLimits.bytesMax) return undefined;
  const weights = new Map<string, number>();
  for (const [, path, size] of entries) {
    const top = parentOf(path) === "" ? path : path.split("/")[0];
    const weight = isTooMany ? 1 : typeof size === "number" ? size : 0;
    weights.set(top, (weights.get(top) ?? 0) + weight);
  }
  const format = (weight: number): string => isTooMany ? `${weight} files` : formatBytes(weight);
  const largest = [...weights].sort(([, a], [, b]) => b - a).slice(0, 3)
    .map(([name, weight]) => `${name} (${format(weight)})`);
  const limit = format(isTooMany ? folderLimits.entriesMax : folderLimits.bytesMax);
  return `It has more than ${limit}. The largest parts so far: ${largest.join(", ")}`;
}

function listed(paths: readonly string[]): string {
  const more = paths.length - namesShownMax;
  return paths.slice(0, namesShownMax).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
