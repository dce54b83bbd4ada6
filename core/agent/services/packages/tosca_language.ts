import { assert, fetchedPath, isFolderKey, type Json } from "../../../base/mod.ts";
import {
  type Edge,
  edgeKey,
  type GraphCall,
  ownNames,
  type Value,
  type Vertex,
  withAllValues,
} from "../../../clout/mod.ts";
import { endpointsOf, isEndpointAttribute, readExternalAttribute } from "../../../mesh/mod.ts";
import { externalNodeOf, type Instance, isVisibleTo } from "../../../plan/mod.ts";
import type { ArtifactFile, ProfileSource } from "../../../tosca/mod.ts";
import { edgeItemId, type EvaluationPlace } from "../state/evaluation.ts";
import { hasFiles, isTlsPathsAttribute, ownPaths, pathFor } from "../state/trusted_ends.ts";
import { jsonToValue } from "../state/values.ts";
import { instanceKey } from "../state/wiring.ts";
import { folderIndexOf } from "./folder_index.ts";
import type { Language, ProfileFiles, ServiceFiles } from "./language.ts";
import type { PackageFiles } from "./upload.ts";

type Tosca = typeof import("../../../tosca/mod.ts");

/** Implements `Language` with TOSCA 2.0. The processor is loaded on first use, and parsed files are cached. */
export function toscaLanguage(): Language {
  let loading: Promise<Tosca> | undefined;
  let tosca: Tosca | undefined;
  let cache: InstanceType<Tosca["ToscaFileCache"]> | undefined;
  /** Loads the processor, and converts profiles to its input format. */
  const load = async (profiles: readonly ProfileFiles[] = []) => {
    tosca = await (loading ??= import("../../../tosca/mod.ts"));
    cache ??= new tosca.ToscaFileCache();
    return { tosca, sources: { profiles: profileSources(tosca, profiles), cache } };
  };
  const loadService = async ({ files, entry, profiles, substitutes = [] }: ServiceFiles) => {
    const { tosca, sources } = await load(profiles);
    const source = { ...sources, files: tosca.memoryFiles(bytesOf(files)), entry };
    const others = tosca.otherDefinitions(bytesOf(files))
      .map((entry) => ({ files: source.files, entry }));
    const registered = substitutes.map(({ files, prefix, entry }) => ({
      files: tosca.memoryFiles(bytesOf(files), { prefix, artifactPrefix: prefix }),
      entry,
    }));
    return { tosca, request: { ...source, substitutes: [...others, ...registered] } };
  };
  return {
    async compile(template) {
      const { files, inputs, profiles, substitutes = [], mustRun } = template;
      const { tosca, request } = await loadService(template);
      const all = [{ prefix: "", files }, ...substitutes, ...profiles];
      return await tosca.compile({
        ...request,
        inputs,
        mustRun,
        findArtifact: (path) => Promise.resolve(findArtifact(all, path)),
      });
    },

    async importedProfiles(template) {
      const { tosca, request } = await loadService(template);
      const imported = await tosca.importedProfiles(request);
      return new Set(imported.map(({ files }) => files.artifactPrefix));
    },

    async validate({ files, entry, profiles }) {
      const { tosca, sources } = await load(profiles);
      const all = [{ prefix: "", files }, ...profiles];
      return await tosca.validate({
        ...sources,
        files: tosca.memoryFiles(bytesOf(files)),
        entry,
        findArtifact: (path) => Promise.resolve(findArtifact(all, path)),
      });
    },

    async describeInputs({ files, entry, profiles }) {
      const { tosca, sources } = await load(profiles);
      const source = { ...sources, files: tosca.memoryFiles(bytesOf(files)), entry };
      return await tosca.describeInputs(source);
    },

    async listTypes(profiles) {
      const { tosca, sources } = await load(profiles);
      return await tosca.listTypes(sources);
    },

    async describeTypes(profiles, name, kind) {
      const { tosca, sources } = await load(profiles);
      return await tosca.describeTypes(sources, name, kind);
    },

    async load() {
      await load();
    },
    bind(value, place) {
      assert(tosca, "the language is loaded before a value is bound");
      return tosca.bindCalls(value, place);
    },
    evaluate(value, place) {
      assert(tosca, "the language is loaded before a value is evaluated");
      return tosca.evaluateValue(value, { read: (call) => read(call, place) });
    },
  };
}

/** Finds an artifact's file in the template's package, a profile or a substituting template. */
function findArtifact(
  packages: readonly Pick<ProfileFiles, "prefix" | "files">[],
  path: string,
): ArtifactFile | undefined {
  for (const { prefix, files } of packages) {
    if (prefix === undefined || !path.startsWith(prefix)) continue;
    const inside = path.slice(prefix.length);
    if (isFolderKey(inside)) {
      const keys = Object.keys(folderIndexOf(files).folders);
      if (keys.some((key) => key === inside || key.startsWith(`${inside}["`))) return {};
    }
    const found = files.get(inside) ?? files.get(fetchedPath(inside));
    if (found) return { pieces: found.large?.pieces ?? (() => [found.bytes]) };
  }
  return undefined;
}

function profileSources(tosca: Tosca, profiles: readonly ProfileFiles[]): ProfileSource[] {
  return profiles.flatMap((each) =>
    tosca.findProfiles(bytesOf(each.files), {
      prefix: `${each.package}/`,
      artifactPrefix: each.prefix,
    })
  );
}

function bytesOf(files: PackageFiles): Map<string, Uint8Array> {
  return new Map([...files].map(([path, { bytes }]) => [path, bytes]));
}

/** Returns the current value that a graph function refers to, or `undefined` if the value is not known yet. */
function read(call: GraphCall, place: EvaluationPlace): Value | undefined {
  const { path, name } = call;
  const found = place.clout.vertexes.get(path.vertex);
  const vertex = found && withAllValues(found);
  const instance = instanceOf(path.vertex, place);
  if (instance === undefined) return vertex?.substitution && readSubstituted(call, vertex);
  if (call.function === "get_artifact") return place.artifactPath(instance, name);
  if (path.edge) return readRelationship(path.edge, name, place, instance, vertex);
  if (path.capability !== undefined) {
    const capability = vertex?.capabilities.get(path.capability);
    return capability?.attributes.get(name) ?? capability?.properties.get(name);
  }
  if (call.function === "get_property") return vertex?.properties.get(name);
  if (found && place.trustedPlace && isTlsPathsAttribute(found, name)) {
    return ownPaths(place.trustedPlace(instance));
  }
  return observed(place, instance.id, name) ?? vertex?.attributes.get(name) ??
    vertex?.properties.get(name);
}

/** Reads a relationship's value. If the relationship has several targets, uses the first. */
function readRelationship(
  wanted: NonNullable<GraphCall["path"]["edge"]>,
  name: string,
  place: EvaluationPlace,
  instance: Instance,
  vertex: Vertex | undefined,
): Value | undefined {
  const key = edgeKey(wanted);
  const found = vertex?.edges.find((each) => edgeKey(each) === key);
  const target = found && place.clout.vertexes.get(found.target);
  const trusted = found && target && readTrusted(found, name, place, instance, target);
  if (trusted !== undefined) return trusted;
  const isEndpoint = found !== undefined && isEndpointAttribute(found, name);
  if (isEndpoint && target && externalNodeOf(target)) {
    const replicas = place.elsewhere?.get(found.target);
    const read = replicas && readExternalAttribute(found, name, replicas, instance.host);
    return read === undefined ? undefined : jsonToValue(read);
  }
  const relatedTo = (each: Instance) => place.wiring.outgoing.get(instanceKey(each)) ?? [];
  const links = relatedTo(instance).filter(({ edge, target }) =>
    edgeKey(edge) === key && isVisibleTo(instance, target)
  );
  if (isEndpoint && name === "endpoints") {
    return endpointsOf({ ...place, relatedTo }, links);
  }
  const link = links[0]?.id ?? `${instance.id}.${key}`;
  const edge = found && withAllValues(found);
  return observed(place, edgeItemId(link, "source"), name) ??
    observed(place, edgeItemId(link, "target"), name) ??
    edge?.attributes.get(name) ?? edge?.properties.get(name);
}

/** Reads a TLS relationship's attribute: a certificate path, or the expected server name. */
function readTrusted(
  edge: Edge,
  name: string,
  place: EvaluationPlace,
  instance: Instance,
  target: Vertex,
): Value | undefined {
  if (!hasFiles(edge) || ownNames(edge).has(name)) return undefined;
  if (name === "name") {
    const other = externalNodeOf(target);
    return place.certifiedName?.(other?.node ?? target.name, other?.service);
  }
  return place.trustedPlace && pathFor(edge, name, place.trustedPlace(instance));
}

/** A substituted node has no instances, so its attributes are the outputs of the substituting nodes. */
function readSubstituted({ path, name, function: what }: GraphCall, vertex: Vertex) {
  if (what === "get_artifact") return undefined;
  const { edge: wanted } = path;
  const holder = wanted
    ? vertex.edges.find((each) => each.name === wanted.name && each.index === wanted.index)
    : path.capability === undefined
    ? vertex
    : vertex.capabilities.get(path.capability);
  const { attributes, properties } = holder ? withAllValues(holder) : {};
  return (what === "get_property" ? undefined : attributes?.get(name)) ?? properties?.get(name);
}

function observed(place: EvaluationPlace, item: string, name: string): Value | undefined {
  const json: Json | undefined = place.attributes.get(item)?.[name];
  return json === undefined || json === null ? undefined : jsonToValue(json);
}

/**
 * Returns the instance of a vertex that is nearest to the current instance (breadth-first), or else the first instance.
 */
function instanceOf(vertex: string, place: EvaluationPlace): Instance | undefined {
  const { instance: start, wiring, instances } = place;
  const seen = new Set<string>();
  let frontier = start ? [start] : [];
  while (frontier.length > 0) {
    const found = frontier.find((each) => each.vertex === vertex);
    if (found) return found;
    for (const each of frontier) seen.add(instanceKey(each));
    frontier = frontier.flatMap((each) => [
      ...(wiring.outgoing.get(instanceKey(each)) ?? []).map((link) => link.target),
      ...(wiring.incoming.get(instanceKey(each)) ?? []).map((link) => link.source),
    ]).filter((each) => !seen.has(instanceKey(each)) && isVisibleTo(start, each));
  }
  return instances.find((each) =>
    each.vertex === vertex && each.want !== "absent" && isVisibleTo(start, each)
  );
}
