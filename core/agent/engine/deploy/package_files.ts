/**
 * Makes the files of a `Package` node part of the version of the programs that use the package. Each such program gets a property
 * with the files' digest, so a changed file is an ordinary update: plugins restart the program, and `once` jobs run again.
 */
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { isProgram } from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import { type PackageRef, sha256 } from "../../../store/mod.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import type { PluginResolver } from "../../services/packages/plugin_resolver.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { Compiled } from "./compile_request.ts";
import { mapVertexes } from "./request_values.ts";

const property = "khutulun.package_files";
const digestLength = 12;

type PackageContext = Pick<EngineContext, "snapshots" | "store">;

export async function withPackageFiles(
  context: PackageContext,
  state: ServiceState,
  compiled: Compiled,
  { template, files, resolver }: {
    readonly template: PackageRef;
    readonly files: PackageFiles;
    readonly resolver: PluginResolver;
  },
): Promise<Compiled> {
  const { clout, comparable } = compiled;
  if (clout === undefined || comparable === undefined) return compiled;
  // The first plugins ignore the property, so their upgrade would restart the program.
  const isNeeded = clout.vertexes.values().some((each) =>
    hasTrait(each, "preparesHost") && each.artifacts.size > 0 &&
    resolver.forNode(each.types)?.manifest.version !== "0.1.0"
  );
  if (!isNeeded) return compiled;
  const { snapshots } = context;
  const artifacts = await snapshots.withSubstitutes(snapshots.indexOf(template, files), clout);
  const digests = await withoutUnchangedOlder(context, state, digestsIn(clout, artifacts));
  const withDigest = (vertex: Vertex): Vertex =>
    digests.has(vertex.id)
      ? { ...vertex, properties: new Map(vertex.properties).set(property, digests.get(vertex.id)!) }
      : vertex;
  return {
    ...compiled,
    clout: mapVertexes(clout, withDigest),
    comparable: mapVertexes(comparable, withDigest),
  };
}

/** A program that an older version deployed gets the property only when its package files change, so that nothing else restarts it. */
async function withoutUnchangedOlder(
  { snapshots, store }: PackageContext,
  { graph, ref }: ServiceState,
  digests: ReadonlyMap<string, string>,
): Promise<ReadonlyMap<string, string>> {
  const lacksProperty = (id: string): boolean =>
    graph?.spec.clout.vertexes.get(id)?.properties.has(property) === false;
  if (!graph || !digests.keys().some(lacksProperty)) return digests;
  const { clout, serviceGeneration } = graph.spec;
  const request = await store.asked(ref).at(serviceGeneration);
  if (request === undefined) return digests;
  const own = await snapshots.artifactsOf(request.spec.template);
  const deployed = digestsIn(clout, await snapshots.withSubstitutes(own, clout));
  return new Map(
    [...digests].filter(([id, digest]) => !lacksProperty(id) || deployed.get(id) !== digest),
  );
}

/** Returns the digest of each program's package files, by vertex id. Only the contents count, so renaming a node, an artifact or a file changes no digest. */
function digestsIn({ vertexes }: Clout, artifacts: ArtifactIndex): Map<string, string> {
  const digests = new Map<string, string>();
  for (const vertex of vertexes.values().filter(isProgram)) {
    const used = new Set<Vertex>([vertex]);
    for (const { edges } of used) {
      for (const each of edges.flatMap(({ target }) => vertexes.get(target) ?? [])) {
        if (hasTrait(each, "preparesHost")) used.add(each);
      }
    }
    const files = [...used].slice(1).flatMap((each) => [...each.artifacts.values()])
      .flatMap(({ file }) => artifacts.get(file)?.digest ?? []);
    if (files.length === 0) continue;
    const digest = sha256([...new Set(files)].sort().join());
    digests.set(vertex.id, digest.slice("sha256:".length).slice(0, digestLength));
  }
  return digests;
}
