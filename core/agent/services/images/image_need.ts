/** Identifies the image that an instance needs from the cluster's image store. The built folder of a process counts as an image. */
import { folderType, type JsonObject, stableJson } from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import { imageTraitOf, type Item } from "../../../plugin/mod.ts";
import { type ImageKey, sha256 } from "../../../store/mod.ts";
import { isFolderPlatform, platformOf, sourceDigest, sourceIn } from "./source_folders.ts";

export interface ImageNeed {
  readonly key: ImageKey;
  readonly isBuilt: boolean;
  /** `revision` is the revision that chose the image. */
  readonly item: Pick<Item, "id" | "revision">;
}

interface Typed {
  readonly types: readonly string[];
}

/**
 * Returns whether a node's image is built or named, or `undefined` if the store does not hold it: the node has no image,
 * or the template's package contains the image.
 */
export function imageKindOf(
  node: Typed,
  artifacts: ReadonlyMap<string, Typed>,
): "built" | "named" | undefined {
  if (sourceIn(artifacts)) return "built";
  const trait = imageTraitOf(node);
  if (trait === undefined || artifacts.has(trait.shipped)) return undefined;
  const hasContext = artifacts.get(trait.context)?.types.includes(folderType);
  return hasContext || artifacts.has(trait.recipe) ? "built" : "named";
}

/** Returns the names of the artifacts that define a node's build. The first one has the build's settings. */
export function buildInputsOf(
  node: Typed & { readonly artifacts: ReadonlyMap<string, Typed> },
): string[] {
  const [source] = sourceIn(node.artifacts) ?? [];
  if (source !== undefined) return [source];
  const trait = imageTraitOf(node);
  return (trait ? [trait.recipe, trait.context] : []).filter((name) => node.artifacts.has(name));
}

/** Returns the `architecture` in the key of an image or a built folder, from the facts of a host's record. */
export function architectureOf(facts: JsonObject, isFolder: boolean): string {
  return isFolder ? platformOf(facts) : String(facts.architecture ?? "");
}

/** Returns the word for a stored image in messages. */
export function nounOf({ architecture }: Pick<ImageKey, "architecture">): string {
  return isFolderPlatform(architecture) ? "folder" : "image";
}

/** `item` must not have rendered files, because their digests differ between replicas. */
export function imageNeedOf(item: Item, facts: JsonObject): ImageNeed | undefined {
  const { artifacts, id, kind: itemKind, properties, want } = item;
  const revision = Number(properties.image_revision ?? item.revision);
  const kind = imageKindOf(item, new Map(Object.entries(artifacts)));
  if (kind === undefined || itemKind !== "instance" || want !== "running") return undefined;
  const [, folder] = sourceIn(Object.entries(artifacts)) ?? [];
  const source = folder
    ? sourceDigest(folder.digest, folder.properties)
    : kind === "built"
    ? buildDigest(item)
    : properties[imageTraitOf(item)!.property];
  if (typeof source !== "string") return undefined;
  const architecture = architectureOf(facts, folder !== undefined);
  const key = { node: partsOfInstanceId(id).node, source, architecture };
  return { key, isBuilt: kind === "built", item: { id, revision } };
}

/** Nodes with the same build inputs share one image. */
export function isSameKey(a: ImageKey, b: ImageKey): boolean {
  return (a.node === b.node || a.source.startsWith("sha256:")) && a.source === b.source &&
    a.architecture === b.architecture;
}

/** Without a context folder, every artifact is a build input. */
function buildDigest(item: Item): string {
  const { context, recipe } = imageTraitOf(item)!;
  const hasContext = item.artifacts[context]?.types.includes(folderType);
  const inputs = Object.entries(item.artifacts)
    .filter(([name]) => !hasContext || name === context || name === recipe)
    .map(([name, { digest, fileName, properties }]) => [name, { digest, fileName, properties }]);
  const secrets = item.own?.includes("build_secrets") ? undefined : item.properties.build_secrets;
  return sha256(
    new TextEncoder().encode(
      stableJson(Object.fromEntries(inputs)) + (secrets ? stableJson(secrets) : ""),
    ),
  );
}
