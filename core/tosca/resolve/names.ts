import { nearest } from "../../base/mod.ts";
import { formatNames } from "../read/grammar.ts";
import { suggestCorrection, suggestName, suggestNearest } from "../read/suggestions.ts";
import { placeOf, type Report } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import {
  type FoundDefinition,
  type Names,
  type ResolvedImport,
  type Section,
  sections,
  type ToscaFile,
  type UnknownName,
} from "./model.ts";

/** Whether a later profile version added the definition. Any other definition of the same name then takes priority. */
export function isAdded({ toscaFile, entry }: FoundDefinition): boolean {
  return toscaFile.added.has(entry.name);
}

/** Whether the definitions of `later` hide the definitions of the same names in `earlier`. */
export function supersedes(later: ToscaFile, earlier: ToscaFile): boolean {
  return earlier.profile !== undefined && later.supersededProfile === earlier.profile;
}

function takesPriority(found: FoundDefinition, best: FoundDefinition): boolean {
  return isAdded(best) && !isAdded(found) || supersedes(found.toscaFile, best.toscaFile);
}

/** Implements `Names` with a cached depth-first search through the imports. */
export class NameResolver implements Names {
  readonly #visible = new Map<string, readonly string[]>();
  readonly #found = new Map<ToscaFile, Map<string, FoundDefinition | null>>();
  readonly #used = new Set<ResolvedImport>();

  isUsed(each: ResolvedImport): boolean {
    return this.#used.has(each);
  }

  markUsed(imports: Iterable<ResolvedImport>): void {
    for (const each of imports) this.#used.add(each);
  }

  find(toscaFile: ToscaFile, section: Section, name: string): FoundDefinition | undefined {
    let known = this.#found.get(toscaFile);
    if (!known) this.#found.set(toscaFile, known = new Map());
    const key = `${section} ${name}`;
    let found = known.get(key);
    if (found === undefined) {
      const entry = toscaFile.definition[section]?.get(name);
      found = entry
        ? { toscaFile, entry }
        : this.#search(toscaFile, section, name, new Set(), true) ?? null;
      known.set(key, found);
    }
    return found ?? undefined;
  }

  findIgnoringAdded(
    toscaFile: ToscaFile,
    section: Section,
    name: string,
  ): FoundDefinition | undefined {
    const found = this.find(toscaFile, section, name);
    return found && isAdded(found) ? undefined : found;
  }

  #search(
    toscaFile: ToscaFile,
    section: Section,
    name: string,
    visited: Set<string>,
    isOwn: boolean,
  ): FoundDefinition | undefined {
    const mark = `${toscaFile.id}\n${name}`;
    if (visited.has(mark)) return undefined;
    visited.add(mark);
    const entry = toscaFile.definition[section]?.get(name);
    if (entry) return { toscaFile, entry };
    let best: { readonly found: FoundDefinition; readonly by: ResolvedImport } | undefined;
    for (const each of toscaFile.imports) {
      const inner = innerName(each.namespace, name);
      const found = inner === undefined
        ? undefined
        : this.#search(each.toscaFile, section, inner, visited, false);
      if (!found || best && !takesPriority(found, best.found)) continue;
      best = { found, by: each };
      // A later import may bring a version that supersedes a profile's definition.
      if (!isAdded(found) && found.toscaFile.profile === undefined) break;
    }
    if (best && isOwn) this.#used.add(best.by);
    return best?.found;
  }

  reportUnknown(
    toscaFile: ToscaFile,
    section: Section,
    name: Text,
    report: Report,
    label: string,
    { absent, builtIn = [], isFit = () => true }: UnknownName = {},
  ): void {
    if (this.mayBeMissing(toscaFile, name.value)) return;
    const kind = sections[section];
    const colon = name.value.lastIndexOf(":");
    const prefix = name.value.slice(0, Math.max(0, colon));
    if (colon > 0 && !this.#hasNamespace(toscaFile, prefix, new Set())) {
      const namespaces = toscaFile.imports.flatMap((each) => each.namespace ?? []);
      report.error("TOSCA_NAMESPACE_UNKNOWN", name.node, {
        what: `Cannot find the ${kind} "${name.value}" of ${label}`,
        why: absent?.why ??
          `No import of this file has the namespace "${prefix}"; there are ${
            formatNames(namespaces)
          }`,
        fix: suggestNearest(
          name.value,
          this.visibleNames(toscaFile, section, name.value).filter(isFit),
        ) ??
          absent?.fix ?? `Import the file with "namespace: ${prefix}"`,
      });
      return;
    }
    const withColon = name.value.replace(".", ":");
    if (withColon !== name.value && this.find(toscaFile, section, withColon)) {
      report.error("TOSCA_TYPE_UNKNOWN", name.node, {
        what: `Cannot find the ${kind} "${name.value}" of ${label}`,
        why: "A dot after a namespace belongs to an earlier TOSCA, not to 2.0",
        fix: suggestName(withColon),
      });
      return;
    }
    // If the similar type derives from the unknown name, the name is not a typo: an import is missing.
    const isDerived = (each: string) =>
      this.find(toscaFile, section, each)?.entry.value?.derived_from?.value === name.value;
    const nearOne = nearest(
      name.value,
      [...this.visibleNames(toscaFile, section, name.value), ...builtIn].filter(isFit),
    );
    const near = nearOne !== undefined && isDerived(nearOne) ? undefined : nearOne;
    const other = (Object.keys(sections) as Section[]).find((each) =>
      each !== section && this.find(toscaFile, each, name.value)
    );
    const found = other && this.find(toscaFile, other, name.value);
    report.error("TOSCA_TYPE_UNKNOWN", name.node, {
      what: `Cannot find the ${kind} "${name.value}" of ${label}`,
      why: found
        ? `"${name.value}" is a ${sections[other]} (${placeOf(found.entry.key)}), not a ${kind}`
        : near === undefined && absent?.why || "Neither this file nor its imports define it",
      fix: near !== undefined ? suggestCorrection(name.value, near) : absent?.fix ??
        `Define it under "${section}", or import the file that does`,
    });
  }

  mayBeMissing(toscaFile: ToscaFile, name: string): boolean {
    return this.#mayHaveFailed(toscaFile, name, new Set());
  }

  #mayHaveFailed(toscaFile: ToscaFile, name: string, visited: Set<string>): boolean {
    const mark = `${toscaFile.id}\n${name}`;
    if (visited.has(mark)) return false;
    visited.add(mark);
    if (toscaFile.failed.some((each) => innerName(each, name) !== undefined)) return true;
    return toscaFile.imports.some(({ toscaFile: inner, namespace }) => {
      const innerText = innerName(namespace, name);
      return innerText !== undefined && this.#mayHaveFailed(inner, innerText, visited);
    });
  }

  visibleNames(toscaFile: ToscaFile, section: Section, name: string): readonly string[] {
    const spaces = name.split(":").length;
    const key = `${section}\n${spaces}\n${toscaFile.id}`;
    const known = this.#visible.get(key);
    if (known) return known;
    const names: string[] = [];
    this.#visible.set(key, names);
    const stack: ToscaFile[] = [];
    const visit = (each: ToscaFile, prefix: string, left: number): void => {
      if (stack.includes(each) || stack.length > 3 || names.length > 2_000) return;
      for (const name of each.definition[section]?.keys() ?? []) names.push(prefix + name);
      stack.push(each);
      for (const { toscaFile: inner, namespace } of each.imports) {
        if (namespace === undefined) visit(inner, prefix, left);
        else if (left > 1) visit(inner, `${prefix}${namespace}:`, left - 1);
      }
      stack.pop();
    };
    visit(toscaFile, "", spaces);
    return names;
  }

  #hasNamespace(toscaFile: ToscaFile, prefix: string, visited: Set<string>): boolean {
    const mark = `${toscaFile.id}\n${prefix}`;
    if (visited.has(mark)) return false;
    visited.add(mark);
    return toscaFile.imports.some((each) => {
      if (each.namespace === undefined) return this.#hasNamespace(each.toscaFile, prefix, visited);
      if (each.namespace === prefix) return true;
      const inner = innerName(each.namespace, prefix);
      return inner !== undefined && this.#hasNamespace(each.toscaFile, inner, visited);
    });
  }
}

/** Strips an import's namespace prefix from a name. Returns `undefined` if the name does not have that prefix. */
function innerName(namespace: string | undefined, name: string): string | undefined {
  if (namespace === undefined) return name;
  const { length } = namespace;
  return name[length] === ":" && name.startsWith(namespace) ? name.slice(length + 1) : undefined;
}
