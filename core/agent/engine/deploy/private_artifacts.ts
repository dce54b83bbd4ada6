import { privateFilesName } from "../../../base/mod.ts";
import { type Artifact, type Clout, hasType, type Vertex } from "../../../clout/mod.ts";
import { isRendered, isUnpacked } from "../../services/items/artifact_names.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";

const profile = "org.khutulun:1.0::";
const privateType = `${profile}PrivateFile`;

/**
 * Makes a `PrivateFile` of each artifact whose source only its owner could read, so that it stays private on the host. Files that
 * are mounted into a container are left out: the user in an image is unknown, and may need the file.
 *
 * @param current The deployed graph. An artifact that loses its mode gets the default explicitly, so that hosts apply it.
 */
export function withPrivateArtifacts(
  clout: Clout,
  files: PackageFiles,
  current: Clout | undefined,
): Clout {
  const listed = new Set(new TextDecoder().decode(files.get(privateFilesName)?.bytes).split("\n"));
  const modeOf = (vertex: Vertex, name: string, artifact: Artifact): string | undefined => {
    if (artifact.properties.has("mode") || isRendered(artifact) || isUnpacked(artifact)) return;
    const isProcess = hasType(vertex, `${profile}Process`);
    if (!isProcess && !hasType(vertex, `${profile}Container`)) return;
    const mounted = vertex.properties.get("files");
    const isMounted = mounted instanceof Map && [...mounted.values()].includes(name);
    const variableFiles = vertex.properties.get("environment_files");
    const isForPodman = !isMounted && Array.isArray(variableFiles) && variableFiles.includes(name);
    if ((isProcess || isForPodman) && listed.has(artifact.file)) {
      // A command may run any artifact that is not known to be data.
      const command = vertex.properties.get("command");
      const isProgram = files.get(artifact.file)?.executable ||
        hasType(artifact, `${profile}Script`) ||
        (Array.isArray(command) && typeof command[0] !== "string");
      return isProgram ? "0700" : "0600";
    }
    const before = current?.vertexes.get(vertex.id)?.artifacts.get(name);
    return before && hasType(before, privateType) ? "0755" : undefined;
  };
  const vertexes = [...clout.vertexes].map(([id, vertex]): [string, Vertex] => {
    const artifacts = [...vertex.artifacts].map(([name, artifact]): [string, Artifact] => {
      const mode = modeOf(vertex, name, artifact);
      if (mode === undefined) return [name, artifact];
      const properties = new Map([...artifact.properties, ["mode", mode]]);
      return [name, { ...artifact, types: [...artifact.types, privateType], properties }];
    });
    return [id, artifacts.length > 0 ? { ...vertex, artifacts: new Map(artifacts) } : vertex];
  });
  return { ...clout, vertexes: new Map(vertexes) };
}
