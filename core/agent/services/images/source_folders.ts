/** Identifies the built folder, or release, of a process with a SourceFolder. See `docs/design/source-folders.md`. */
import { type JsonObject, type ServiceRef, stableJson } from "../../../base/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import { sha256 } from "../../../store/mod.ts";
import { isSource } from "../items/artifact_names.ts";

interface Typed {
  readonly types: readonly string[];
}

const platformPrefix = "folder ";
const releaseDigits = 16;

/** Returns the name and the artifact of a node's SourceFolder. */
export function sourceIn<T extends Typed>(
  artifacts: Iterable<readonly [string, T]>,
): readonly [string, T] | undefined {
  return Iterator.from(artifacts).find(([, each]) => isSource(each));
}

/**
 * Returns the key of the hosts that can share a release. A release links to the distribution's programs and contains its own
 * path, so the architecture alone is not enough.
 */
export function platformOf(facts: JsonObject, data: unknown = facts.dataDirectory): string {
  const { architecture = "", distribution = "", distributionVersion = "" } = facts;
  const id = String(distribution).split(" ")[0];
  return `${platformPrefix}${[architecture, id, distributionVersion, data].join(" ")}`;
}

export function isFolderPlatform(architecture: string): boolean {
  return architecture.startsWith(platformPrefix);
}

/** Returns a digest of the inputs of a build. The folder's digest has the effect of `exclude`. */
export function sourceDigest(digest: string, { exclude: _, ...properties }: JsonObject): string {
  return sha256(stableJson([digest, properties]));
}

/** Returns the directory with the releases of a service. */
export function releasesDirectory(data: string, { namespace, service }: ServiceRef): string {
  return `${data}/builds.${namespace}.${service}/releases`;
}

/** The path depends on the platform, so that a host gets another release after an upgrade of its distribution. */
export function releasePath({ facts, paths }: HostFacts, ref: ServiceRef, source: string): string {
  const digest = sha256(`${source} ${platformOf(facts, paths.data)}`).slice("sha256:".length);
  return `${releasesDirectory(paths.data, ref)}/release-${digest.slice(0, releaseDigits)}`;
}
