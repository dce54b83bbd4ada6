/** Returns the prefix that a profile's artifacts and scripts have in a graph. */
import type { Clout, Vertex } from "../../../clout/mod.ts";
import type { PackageRef } from "../../../store/mod.ts";

export function profilePrefix({ namespace, name, digest }: PackageRef): string {
  return `${namespace}/profile/${encodeURIComponent(name)}@${digest}/`;
}

/** Splits a prefixed path into its profile and its path in the profile. Returns `undefined` for other paths. */
export function profileFile(
  file: string,
): { readonly ref: PackageRef; readonly path: string } | undefined {
  const parts = /^([^/]+)\/profile\/([^/]+)@(sha256:[0-9a-f]{64})\/(.+)$/.exec(file);
  if (!parts) return undefined;
  const [, namespace, name, digest, path] = parts;
  return { ref: { namespace, kind: "profile", name: decodeURIComponent(name), digest }, path };
}

/** Returns the profiles whose files a graph uses, each with its path prefix. */
export function profilesWithFilesIn(clout: Clout): { prefix: string; ref: PackageRef }[] {
  const found = new Map<string, PackageRef>();
  for (const vertex of clout.vertexes.values()) {
    const artifacts = [...vertex.artifacts.values()].map(({ file }) => file);
    for (const file of [...artifacts, ...[vertex, ...vertex.edges].flatMap(scriptsOf)]) {
      const ref = profileFile(file)?.ref;
      if (ref) found.set(profilePrefix(ref), ref);
    }
  }
  return [...found].map(([prefix, ref]) => ({ prefix, ref }));
}

/** Returns the artifact names and file paths that implement the operations of a node or a relationship. */
export function scriptsOf({ interfaces }: Pick<Vertex, "interfaces">): string[] {
  return [...interfaces.values()].flatMap(({ operations }) => [...operations.values()])
    .flatMap(({ implementation: it }) => it ? [it.primary ?? "", ...it.dependencies] : []);
}
