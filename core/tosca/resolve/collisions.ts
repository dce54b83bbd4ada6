import type { YamlNode } from "../../yaml/mod.ts";
import type { FileDefinition } from "../read/file.ts";
import { placeOf, type Report } from "../read/report.ts";
import { type Section, sections, type ToscaFile } from "./model.ts";
import { supersedes } from "./names.ts";

type NamedSection = Section | "repositories";

const namedSections: readonly NamedSection[] = [
  ...Object.keys(sections) as Section[],
  "repositories",
];

/**
 * For each namespace prefix, the files in that namespace that define a name also defined by another file. Files with
 * the same view share one map.
 */
type Namespaces = ReadonlyMap<string, ReadonlySet<ToscaFile>>;

/** The files in one namespace, each with the import that brings it in (`undefined` for the importing file itself). */
type NamespaceFiles = ReadonlyMap<ToscaFile, YamlNode | undefined>;

/** Detects definitions of the same kind and name that are visible in one namespace (TOSCA 2.0, section 6.8.4). */
export class Collisions {
  readonly #spaces = new Map<ToscaFile, Namespaces>();
  /**
   * The files that share a name with another file. Keyed by definition, because a cached `ToscaFile` may replace the
   * loaded instance.
   */
  readonly #collisionCandidates: ReadonlySet<FileDefinition>;

  constructor(readonly report: Report, toscaFiles: readonly ToscaFile[]) {
    this.#collisionCandidates = withCommonNames(toscaFiles);
  }

  /**
   * Registers a group of mutually importing files. Must be called for every checked or imported file, in dependency
   * order.
   */
  add(group: readonly ToscaFile[]): void {
    if (this.#collisionCandidates.size === 0) return;
    for (const toscaFile of group) this.#spaces.set(toscaFile, noNamespaces);
    for (let isChanging = true; isChanging;) {
      isChanging = false;
      for (const toscaFile of group) {
        const before = this.#spaces.get(toscaFile)!;
        const result = this.#spacesOf(toscaFile);
        this.#spaces.set(toscaFile, result);
        // Iterate to a fixed point. The sets only grow, so an unchanged size means unchanged content.
        if (group.length > 1 && sizeOf(result) > sizeOf(before)) isChanging = true;
      }
    }
  }

  /** Reports the collisions that first arise in this file, and not already in one of its imports. */
  check(toscaFile: ToscaFile): void {
    const spaces = this.#spaces.get(toscaFile) ?? noNamespaces;
    if (
      toscaFile.imports.some((each) =>
        each.toscaFile !== toscaFile && this.#spaces.get(each.toscaFile) === spaces
      )
    ) {
      return;
    }
    for (const [prefix, sharers] of spaces) {
      if (sharers.size > 1 && haveCommonName(sharers)) this.#checkSharers(toscaFile, prefix);
    }
  }

  #spacesOf(toscaFile: ToscaFile): Namespaces {
    const { imports } = toscaFile;
    const isCandidate = this.#collisionCandidates.has(toscaFile.definition);
    if (imports.length === 1 && imports[0].namespace === undefined && !isCandidate) {
      return this.#spaces.get(imports[0].toscaFile)!;
    }
    const found = new Map<string, Set<ToscaFile>>();
    const add = (prefix: string, toscaFiles: Iterable<ToscaFile>) => {
      const known = found.get(prefix);
      if (known) { for (const each of toscaFiles) known.add(each); }
      else found.set(prefix, new Set(toscaFiles));
    };
    if (isCandidate) add("", [toscaFile]);
    for (const { toscaFile: inner, namespace } of imports) {
      const below = this.#spaces.get(inner) ?? noNamespaces;
      if (namespace !== undefined) add(namespace, below.get("") ?? []);
      else for (const [prefix, toscaFiles] of below) add(prefix, toscaFiles);
    }
    return found;
  }

  #checkSharers(toscaFile: ToscaFile, prefix: string): void {
    const sharers = sharersByPrefix(toscaFile).get(prefix)!;
    const below = this.#sharedInImports(toscaFile);
    for (const section of namedSections) {
      const owners = new Map<string, ToscaFile>();
      for (const [name, owner] of this.#namesOf(section, sharers)) {
        const first = owners.get(name);
        if (!first) owners.set(name, owner);
        else if (owner.added.has(name) && !first.added.has(name)) continue;
        else if (supersedes(owner, first) || supersedes(first, owner)) continue;
        else if (!below.some((each) => each.has(first) && each.has(owner))) {
          reportCollision(section, name, toscaFile, [first, owner], sharers, this.report);
        }
      }
    }
  }

  /**
   * Returns each name with its defining file. Names added in later profile versions come last, because they have lower
   * priority.
   */
  #namesOf(
    section: NamedSection,
    sharers: NamespaceFiles,
  ): readonly (readonly [string, ToscaFile])[] {
    const all = [...sharers.keys()].filter((each) => this.#collisionCandidates.has(each.definition))
      .flatMap((owner) =>
        [...owner.definition[section]?.keys() ?? []].map((name) => [name, owner] as const)
      );
    const isLate = ([name, owner]: typeof all[number]) => owner.added.has(name);
    return [...all.filter((each) => !isLate(each)), ...all.filter(isLate)];
  }

  /**
   * Returns the sets of files that already share a namespace in an imported file, where their collisions are reported.
   */
  #sharedInImports(toscaFile: ToscaFile): readonly ReadonlySet<ToscaFile>[] {
    const found = new Set<ReadonlySet<ToscaFile>>();
    for (const each of toscaFile.imports) {
      if (each.toscaFile === toscaFile) continue;
      for (const sharers of this.#spaces.get(each.toscaFile)?.values() ?? []) {
        if (sharers.size > 1) found.add(sharers);
      }
    }
    return [...found];
  }
}

const noNamespaces: Namespaces = new Map();

function sizeOf(spaces: Namespaces): number {
  let size = 0;
  for (const each of spaces.values()) size += each.size + 1;
  return size;
}

/** Returns the files that define a name that another file also defines. */
function withCommonNames(toscaFiles: readonly ToscaFile[]): ReadonlySet<FileDefinition> {
  const found = new Set<FileDefinition>();
  for (const section of namedSections) {
    const owners = new Map<string, FileDefinition>();
    for (const { definition } of toscaFiles) {
      for (const name of definition[section]?.keys() ?? []) {
        const first = owners.get(name);
        if (!first) owners.set(name, definition);
        else found.add(first).add(definition);
      }
    }
  }
  return found;
}

function haveCommonName(toscaFiles: ReadonlySet<ToscaFile>): boolean {
  return namedSections.some((section) => {
    const seen = new Set<string>();
    for (const toscaFile of toscaFiles) {
      for (const name of toscaFile.definition[section]?.keys() ?? []) {
        if (seen.has(name)) return true;
        seen.add(name);
      }
    }
    return false;
  });
}

function reportCollision(
  section: NamedSection,
  name: string,
  toscaFile: ToscaFile,
  owners: readonly [ToscaFile, ToscaFile],
  sharers: NamespaceFiles,
  report: Report,
): void {
  const kind = section === "repositories" ? "repository" : sections[section];
  const [one, two] = owners.map((each) => each.definition[section]!.get(name)!.key);
  // A file's own definition shadows imports, so that is only a warning. A collision between two imports is ambiguous.
  const isOwn = owners.includes(toscaFile) && sharers.get(toscaFile) === undefined;
  const at = owners.map((each) => sharers.get(each)).findLast((each) => each !== undefined) ?? two;
  report[isOwn ? "warn" : "error"]("TOSCA_NAME_COLLISION", at, {
    what: `Cannot tell two ${plural(kind)} named "${name}" apart in "${toscaFile.path}"`,
    why: `One is defined at ${placeOf(one)}, the other at ${placeOf(two)}` +
      (isOwn ? "; the file's own definition is used" : ""),
    fix: 'Give one of the imports a "namespace"',
  });
}

function plural(kind: string): string {
  return kind.endsWith("y") ? `${kind.slice(0, -1)}ies` : `${kind}s`;
}

/** Returns the files visible under each namespace prefix, in depth-first order. Nested namespaces are not followed. */
function sharersByPrefix(toscaFile: ToscaFile): ReadonlyMap<string, NamespaceFiles> {
  const found = new Map<string, Map<ToscaFile, YamlNode | undefined>>();
  const stack: { toscaFile: ToscaFile; prefix: string; at: YamlNode | undefined }[] = [
    { toscaFile, prefix: "", at: undefined },
  ];
  for (let each = stack.pop(); each; each = stack.pop()) {
    const { toscaFile: current, prefix, at } = each;
    let known = found.get(prefix);
    if (!known) found.set(prefix, known = new Map());
    if (known.has(current)) continue;
    known.set(current, at);
    for (const { toscaFile: inner, namespace, definition } of current.imports.toReversed()) {
      const site = at ?? (definition.url ?? definition.profile)?.node;
      if (namespace === undefined) stack.push({ toscaFile: inner, prefix, at: site });
      else if (prefix === "") stack.push({ toscaFile: inner, prefix: namespace, at: site });
    }
  }
  return found;
}
