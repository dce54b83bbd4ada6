import type { JsonObject } from "../../../base/mod.ts";
import {
  type Artifact,
  ownNames,
  type OwnValues,
  type Value,
  type Vertex,
  withAllValues,
} from "../../../clout/mod.ts";
import { labelOf } from "../../../mesh/mod.ts";
import {
  type Instance,
  isInside,
  isVisibleTo,
  isWorkload,
  partsOfInstanceId,
  slotOf,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import type { HostFacts, Item, ItemArtifact, Relation, SeenInstance } from "../../../plugin/mod.ts";
import { releasePath, sourceDigest } from "../images/source_folders.ts";
import type { PinnedPlugin } from "../packages/plugin_resolver.ts";
import { takesSecretArguments, withSecretMarks } from "../state/argument_secrets.ts";
import { edgeItemId, type EvaluationPlace } from "../state/evaluation.ts";
import { type TrustedPlace, trustedPlaceOf } from "../state/trusted_ends.ts";
import { evaluateAll, type KnownValues } from "../state/values.ts";
import { instanceKey, type Link, wire, type Wiring } from "../state/wiring.ts";
import {
  fileNameOf,
  folderNameOf,
  folderPathOf,
  indexKeyOf,
  isFolder,
  isSource,
  isUnpacked,
} from "./artifact_names.ts";
import type { Obstacle, ServiceSnapshot } from "./built_item.ts";
import { buildOperations, type OperationOwner } from "./operations.ts";

/** Evaluates and caches the values of a service's nodes and relationships, as the plugins on one host receive them. */
export class ItemValues {
  readonly wiring: Wiring;
  readonly instances: ReadonlyMap<string, Instance>;
  readonly #cache = new Map<string, KnownValues>();

  constructor(readonly snapshot: ServiceSnapshot, readonly host: HostFacts) {
    this.wiring = wire(snapshot.clout, snapshot.instances);
    this.instances = new Map(snapshot.instances.map((each) => [each.id, each]));
  }

  readonly seen = (): readonly SeenInstance[] =>
    this.snapshot.instances.map((each) => this.see(each));

  see(instance: Instance): SeenInstance {
    const { snapshot, vertex } = this.parts(instance);
    return {
      service: snapshot.ref.service,
      node: partsOfInstanceId(instance.id).node,
      id: instance.id,
      host: instance.host,
      address: snapshot.addresses.get(instance.host) ?? "",
      want: instance.want,
      types: vertex?.types ?? [],
      properties: this.properties(instance).json,
      attributes: this.attributes(instance),
    };
  }

  /** Returns the scripts of a node or relationship, and the reason if they cannot run. */
  operations(
    instance: Instance,
    of: Pick<Vertex, "interfaces"> | undefined,
    isRun: OperationOwner["isRun"],
    inputs?: JsonObject,
  ): ReturnType<typeof buildOperations> {
    const { snapshot, vertex } = this.parts(instance);
    if (of === undefined || of.interfaces.size === 0) return {};
    const { interfaces } = of;
    const brings = of === vertex && !isWorkload(vertex!) && { bringsFor: vertex!.id };
    return buildOperations({ interfaces, artifacts: vertex!.artifacts, isRun, inputs, ...brings }, {
      evaluate: (values) => this.evaluate(values, instance),
      artifact: snapshot.artifact,
      secretVersions: snapshot.secretVersions,
    });
  }

  /** Whether an instance is being removed from this host because it has moved to another host. */
  isMoved({ epoch, id, want }: Instance): boolean {
    return want === "absent" &&
      this.snapshot.instances.some((each) =>
        each.id === id && (each.want !== "absent" || each.epoch > epoch)
      );
  }

  head(instance: Instance, id: string) {
    const { ref, nameOf } = this.snapshot;
    return {
      id,
      name: nameOf(id === instance.id ? slotOf(instance) : id),
      namespace: ref.namespace,
      service: ref.service,
      epoch: instance.epoch,
      revision: instance.revision,
    };
  }

  /** Returns the items that a plugin implements. Other items never become ready, so nothing waits for them. */
  implementedItems(items: readonly string[]): string[] {
    const { snapshot } = this;
    return [...new Set(items)].filter((id) => {
      const instance = this.instances.get(id);
      const vertex = instance && snapshot.clout.vertexes.get(instance.vertex);
      return vertex
        ? snapshot.resolver.forNode(vertex.types) !== undefined
        : this.wiring.byId.has(id);
    });
  }

  /** Returns a relationship as seen from one side. With `deep`, includes the other end's relationships. */
  relation(link: Link, side: "source" | "target", plugin: PinnedPlugin, deep: boolean): Relation {
    const other = side === "source" ? link.target : link.source;
    const { vertex } = this.parts(other);
    // Omit edges to all replicas, which would list all pairs, except for programs that run inside this item.
    const includesAllReplicas = side === "target" && isInside(link.edge);
    const relations = deep
      ? this.outgoing(other).filter(({ edge, target }) =>
        (includesAllReplicas || !targetsAllReplicas(edge)) && isVisibleTo(other, target)
      )
        .map((each) => this.relation(each, "source", plugin, false))
      : undefined;
    return {
      side,
      requirement: link.edge.name,
      index: link.edge.index,
      types: link.edge.types,
      other: {
        id: other.id,
        host: other.host,
        address: this.snapshot.addresses.get(other.host) ?? "",
        types: vertex?.types ?? [],
        properties: valuesForPlugin(this.properties(other).json, vertex, plugin),
        attributes: this.attributes(other, plugin),
        ...(relations && { relations }),
      },
      properties: valuesForPlugin(this.edgeProperties(link).json, link.edge, plugin),
      attributes: this.edgeAttributes(link, plugin),
    };
  }

  properties(instance: Instance): KnownValues {
    return this.#declared("properties", instance);
  }

  edgeProperties(link: Link): KnownValues {
    return this.#declared("properties", link.source, link);
  }

  /** Returns the declared attributes, overridden by predicted and observed attributes. */
  attributes(instance: Instance, plugin?: PinnedPlugin): JsonObject {
    const { vertex, snapshot } = this.parts(instance);
    const declared = this.#declared("attributes", instance);
    return {
      ...valuesForPlugin(declared.json, vertex, plugin),
      ...snapshot.attributes.get(instance.id),
    };
  }

  edgeAttributes(link: Link, plugin: PinnedPlugin): JsonObject {
    const declared = this.#declared("attributes", link.source, link);
    const { attributes } = this.snapshot;
    return {
      ...valuesForPlugin(declared.json, link.edge, plugin),
      ...attributes.get(edgeItemId(link.id, "target")),
      ...attributes.get(edgeItemId(link.id, "source")),
    };
  }

  capabilities(instance: Instance): Item["capabilities"] {
    const { vertex } = this.parts(instance);
    const result: Record<string, { properties: JsonObject; attributes: JsonObject }> = {};
    for (const [name, capability] of vertex?.capabilities ?? []) {
      result[name] = {
        properties: this.evaluate(capability.properties, instance).json,
        attributes: this.evaluate(capability.attributes, instance).json,
      };
    }
    return result;
  }

  artifacts(instance: Instance): Record<string, ItemArtifact> {
    const { vertex, snapshot } = this.parts(instance);
    const result: Record<string, ItemArtifact> = {};
    for (const [name, artifact] of vertex?.artifacts ?? []) {
      const stored = snapshot.artifact(indexKeyOf(name, artifact));
      if (stored === undefined) continue;
      result[name] = {
        types: artifact.types,
        ...stored,
        ...(isFolder(artifact) && { path: folderPathOf(this.host.paths.data, stored.digest) }),
        fileName: fileNameOf(artifact),
        hostPath: this.#hostPath(instance, name, artifact),
        properties: this.evaluate(artifact.properties, instance).json,
      };
    }
    return result;
  }

  /** Evaluates values in the context of an instance. */
  evaluate(values: ReadonlyMap<string, Value> | undefined, instance: Instance): KnownValues {
    const { vertex, snapshot } = this.parts(instance);
    if (values === undefined || vertex === undefined) {
      return { json: {}, parts: {}, waits: new Map(), problems: new Map() };
    }
    const place: EvaluationPlace = {
      clout: snapshot.clout,
      wiring: this.wiring,
      instances: snapshot.instances,
      instance,
      attributes: snapshot.attributes,
      elsewhere: snapshot.elsewhere,
      artifactPath: (owner, name) => {
        const artifact = this.parts(owner).vertex?.artifacts.get(name);
        return artifact && this.#hostPath(owner, name, artifact);
      },
      trustedPlace: (owner) => this.trustedPlace(owner),
      ...(snapshot.zone && {
        certifiedName: (node, service = snapshot.ref.service) =>
          snapshot.zone!.nameOf(labelOf(node), { ...snapshot.ref, service }),
      }),
    };
    return evaluateAll(values, (value) => snapshot.evaluate(value, place));
  }

  /** Returns the directory of an instance's certificates. */
  trustedPlace(instance: Instance): TrustedPlace {
    const { snapshot, vertex } = this.parts(instance);
    const named = { name: snapshot.nameOf(slotOf(instance)), types: vertex?.types ?? [] };
    return trustedPlaceOf(this.host.paths.data, named);
  }

  #hostPath(instance: Instance, name: string, artifact: Artifact): string {
    const folder = `${this.host.paths.data}/${this.snapshot.nameOf(slotOf(instance))}`;
    const stored = isUnpacked(artifact)
      ? this.snapshot.artifact(indexKeyOf(name, artifact))
      : undefined;
    if (stored === undefined) return `${folder}/${fileNameOf(artifact)}`;
    const properties = this.evaluate(artifact.properties, instance).json;
    return isSource(artifact)
      ? releasePath(this.host, this.snapshot.ref, sourceDigest(stored.digest, properties))
      : `${folder}/${folderNameOf(artifact, stored.digest, Number(properties.strip ?? 0))}`;
  }

  /** Evaluates the declared values of an instance's node, or of one of its links, once. */
  #declared(kind: "properties" | "attributes", instance: Instance, link?: Link): KnownValues {
    const key = `${kind} ${link?.id ?? ""} ${instanceKey(instance)}`;
    if (!this.#cache.has(key)) {
      const owner = link?.edge ?? this.parts(instance).vertex;
      const values = owner && withAllValues(owner)[kind];
      const isProgram = values && kind === "properties" && !link && takesSecretArguments(owner);
      this.#cache.set(key, this.evaluate(isProgram ? withSecretMarks(values) : values, instance));
    }
    return this.#cache.get(key)!;
  }

  parts(instance: Instance) {
    const { snapshot } = this;
    const vertex = snapshot.clout.vertexes.get(instance.vertex);
    const plugin = vertex && snapshot.resolver.forNode(vertex.types);
    return { snapshot, vertex, plugin: plugin ?? snapshot.resolver.named(instance.plugin) };
  }

  outgoing(instance: Instance): readonly Link[] {
    return this.wiring.outgoing.get(instanceKey(instance)) ?? [];
  }

  incoming(instance: Instance): readonly Link[] {
    return this.wiring.incoming.get(instanceKey(instance)) ?? [];
  }
}

/** Includes partially known values, so that a plugin can describe an item that still waits for a value. */
export function withPartialValues({ json, parts }: KnownValues): JsonObject {
  return { ...json, ...parts };
}

/** Returns the first invalid or unknown property. Removal needs only the ledger, so no property blocks a removal. */
export function obstacleOf(instance: Instance, values: KnownValues): Obstacle {
  if (instance.want === "absent") return {};
  for (const [key, why] of values.problems) return { problem: `property "${key}": ${why}` };
  for (const [key, why] of values.waits) return { waitsFor: `property "${key}" waits for ${why}` };
  return {};
}

const profile = "org.khutulun:1.0::";

/**
 * Returns the values that a plugin receives. A plugin for built-in types does not get values that the template defines,
 * because it could mistake them for the profile's values of the same name.
 */
export function valuesForPlugin(
  json: JsonObject,
  of: { readonly own?: OwnValues } | undefined,
  plugin: PinnedPlugin | undefined,
): JsonObject {
  if (of?.own === undefined || plugin === undefined || !isForProfile(plugin)) return json;
  const own = ownNames(of);
  return Object.fromEntries(Object.entries(json).filter(([name]) => !own.has(name)));
}

/** Returns the names of the template-defined values that a plugin receives. */
export function templateValueNames(
  of: { readonly own?: OwnValues } | undefined,
  plugin: PinnedPlugin,
): Pick<Item, "own"> {
  return of?.own === undefined || isForProfile(plugin) ? {} : { own: [...ownNames(of)] };
}

function isForProfile({ manifest: { realises } }: PinnedPlugin): boolean {
  return [...realises.nodes, ...realises.edges.map(({ type }) => type)]
    .every((type) => type.startsWith(profile));
}
