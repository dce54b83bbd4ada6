import { commonNamespace } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { PackageRef, Store } from "../../../store/mod.ts";
import { PackageCache } from "./package_cache.ts";
import type { PackageFiles } from "./upload.ts";

/** A registered template that may substitute for nodes of other templates. */
export interface SubstituteFiles {
  /** The prefix of the template's artifact paths, such as `default/machine@sha256:…/`. */
  readonly prefix: string;
  readonly files: PackageFiles;
  readonly entry: string;
}

/** The registered templates that may substitute for nodes: the namespace's own, then those of `common`. */
export class SubstituteCatalog {
  readonly #cache: PackageCache;

  constructor(private readonly store: Store) {
    this.#cache = new PackageCache(store);
  }

  /** Returns the candidate substitutes for a template. Reads nothing if the template requests no substitution. */
  async of(namespace: string, template: PackageFiles): Promise<SubstituteFiles[]> {
    if (!mentions(template, "substitute")) return [];
    const found = new Map<string, SubstituteFiles>();
    for (const each of new Set([namespace, commonNamespace])) {
      for (const listed of await this.store.packages.list(each, "template")) {
        const { name, digest, facts } = listed;
        const where = { namespace: each, kind: "template", name } as const;
        if (found.has(name) || (await this.store.packages.current(where))?.digest !== digest) {
          continue;
        }
        const ref = { ...where, digest };
        const files = await this.#cache.read(ref, (all) => mentions(all, "substitution_mappings"));
        const { entry } = facts;
        if (typeof entry !== "string" || files.size === 0) continue;
        found.set(name, { prefix: prefixOf(ref), files, entry });
      }
    }
    return [...found.values()];
  }
}

/** Returns the packages that substitute for nodes of a graph, each with its path prefix. */
export function substitutesIn(clout: Clout): { prefix: string; ref: PackageRef }[] {
  const found = new Map<string, PackageRef>();
  for (const { substitution } of clout.vertexes.values()) {
    const ref = substitution && substituteFile(substitution.template)?.ref;
    if (ref) found.set(prefixOf(ref), ref);
  }
  return [...found].map(([prefix, ref]) => ({ prefix, ref }));
}

function prefixOf({ namespace, name, digest }: PackageRef): string {
  return `${namespace}/${name}@${digest}/`;
}

/** Splits a prefixed path into its template and its path in the template. Returns `undefined` for other paths. */
export function substituteFile(
  file: string,
): { readonly ref: PackageRef; readonly path: string } | undefined {
  const parts = /^([^/]+)\/([^/]+)@(sha256:[0-9a-f]{64})\/(.+)$/.exec(file);
  if (!parts) return undefined;
  const [, namespace, name, digest, path] = parts;
  return { ref: { namespace, kind: "template", name, digest }, path };
}

export function mentions(files: PackageFiles, word: string): boolean {
  return [...files].some(([path, { bytes }]) =>
    /\.ya?ml$/.test(path) && new TextDecoder().decode(bytes).includes(word)
  );
}
