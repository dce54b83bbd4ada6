import { commonNamespace, fail, type JsonObject } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { PackagePins, PackageRef, Store } from "../../../store/mod.ts";
import { PackageCache } from "./package_cache.ts";
import { pinnedRefs } from "./pins.ts";
import type { PackageFiles } from "./upload.ts";

/** A registered template that may substitute for nodes of other templates. */
export interface SubstituteFiles {
  readonly name: string;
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

  /** Returns the current version of each candidate. */
  async current(namespace: string): Promise<SubstituteFiles[]> {
    const found = new Map<string, SubstituteFiles>();
    for (const each of new Set([namespace, commonNamespace])) {
      for (const { name, digest, facts } of await this.store.packages.list(each, "template")) {
        const where = { namespace: each, kind: "template", name } as const;
        if (found.has(name) || (await this.store.packages.current(where))?.digest !== digest) {
          continue;
        }
        const files = await this.#read({ ...where, digest }, facts);
        if (files) found.set(name, files);
      }
    }
    return [...found.values()];
  }

  /** Returns the pinned versions, in the same order as `current`. Fails if a version has been removed. */
  async pinned(namespace: string, pins: PackagePins): Promise<SubstituteFiles[]> {
    const found: SubstituteFiles[] = [];
    const refs = pinnedRefs("template", pins);
    for (const each of new Set([namespace, commonNamespace])) {
      if (!refs.some((ref) => ref.namespace === each)) continue;
      for (const { name, digest, facts } of await this.store.packages.list(each, "template")) {
        const files = pins[`${each}/${name}`] === digest &&
          await this.#read({ namespace: each, kind: "template", name, digest }, facts);
        if (files) found.push(files);
      }
    }
    const missing = refs.find((ref) => !found.some(({ prefix }) => prefix === prefixOf(ref)));
    if (missing === undefined) return found;
    fail("AGENT_PACKAGE_UNKNOWN", {
      what:
        `There is no template "${missing.name}" in namespace "${missing.namespace}" with the digest ${missing.digest}`,
      why: "The request uses this version to substitute for a node",
      fix: "Register the same version again, or deploy the service again",
    });
  }

  async #read(ref: PackageRef, { entry }: JsonObject): Promise<SubstituteFiles | undefined> {
    const files = await this.#cache.read(ref, (all) => mentions(all, "substitution_mappings"));
    return typeof entry === "string" && files.size > 0
      ? { name: ref.name, prefix: prefixOf(ref), files, entry }
      : undefined;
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
