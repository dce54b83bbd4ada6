/** Identifies the image that an instance needs from the cluster's image store. */
import { folderType, stableJson } from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import { imageTraitOf, type Item } from "../../../plugin/mod.ts";
import { type ImageKey, sha256 } from "../../../store/mod.ts";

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
  artifact: (name: string) => Typed | undefined,
): "built" | "named" | undefined {
  const trait = imageTraitOf(node);
  if (trait === undefined || artifact(trait.shipped)) return undefined;
  const hasContext = artifact(trait.context)?.types.includes(folderType);
  return hasContext || artifact(trait.recipe) ? "built" : "named";
}

/** `item` must not have rendered files, because their digests differ between replicas. */
export function imageNeedOf(item: Item, architecture: string): ImageNeed | undefined {
  const { artifacts, id, kind: itemKind, properties, want } = item;
  const revision = Number(properties.image_revision ?? item.revision);
  const kind = imageKindOf(item, (name) => artifacts[name]);
  if (kind === undefined || itemKind !== "instance" || want !== "running") return undefined;
  const source = kind === "built" ? buildDigest(item) : properties[imageTraitOf(item)!.property];
  if (typeof source !== "string") return undefined;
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
