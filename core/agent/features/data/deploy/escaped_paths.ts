/** Warns of default paths that contain systemd's escapes, such as `\x2e` for the dot in the name of a substituting template's node. */
import { type Problem, problem } from "../../../../base/mod.ts";
import { type Clout, hasType, type Vertex } from "../../../../clout/mod.ts";
import { escapeName, isInside, isSharedVolume } from "../../../../plan/mod.ts";

/** Warns only of new directories, because another path would separate an existing directory from its data. */
export function escapedPathWarnings(before: Clout | undefined, clout: Clout): Problem[] {
  const known = new Set(before?.vertexes.values().map(({ name }) => name));
  const names = clout.vertexes.values().filter(seesHostPaths)
    .flatMap(({ edges }) => edges.flatMap(({ target }) => clout.vertexes.get(target) ?? []))
    .filter(hasEscapedPath).map(({ name }) => name).filter((name) => !known.has(name));
  return [...new Set(names)].map((name) =>
    problem("PLAN_PATH_ESCAPED", {
      severity: "warning",
      what: `The default path of the directory "${name}" contains a backslash`,
      where: { subject: name },
      why: `The path contains "${
        escapeName(name)
      }", and many configuration parsers and echo interpret backslashes`,
      fix: 'If its program fails to find the directory, set the property "path" of the directory',
    })
  );
}

/** A container sees a directory at the path of its mount. */
function seesHostPaths(vertex: Vertex): boolean {
  return hasType(vertex, "org.khutulun:1.0::Software") ||
    hasType(vertex, "org.khutulun:1.0::Process") && !vertex.edges.some(isInside);
}

function hasEscapedPath(vertex: Vertex): boolean {
  return hasType(vertex, "org.khutulun:1.0::Directory") && !isSharedVolume(vertex) &&
    (vertex.properties.get("path") ?? null) === null && escapeName(vertex.name) !== vertex.name;
}
