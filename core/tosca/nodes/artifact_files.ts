import { createHash } from "node:crypto";
import type { ArtifactDefinition } from "../read/artifact.ts";
import type { Model } from "../resolve/model.ts";

/** The supported checksum algorithms, in lower case and without the dash: `SHA-256` becomes `sha256`. */
const algorithms: ReadonlySet<string> = new Set([
  "md5",
  "sha1",
  "sha224",
  "sha256",
  "sha384",
  "sha512",
]);

/** An artifact file that exists. */
export interface ArtifactFile {
  /** Streams the file's content in chunks. If absent, the content is not verified. */
  readonly pieces?: () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** Locates an artifact file by the path or URL that appears in the Clout. The path of a folder ends with a slash. */
export type FindArtifact = (file: string) => Promise<ArtifactFile | undefined>;

/**
 * Reports artifact files that are missing or do not match their checksums. A missing file is an error if a value refers
 * to the artifact, and otherwise a warning.
 */
export async function checkArtifactFiles(
  { artifacts, namedArtifacts, report }: Model,
  find: FindArtifact,
): Promise<void> {
  const byDefinition = Map.groupBy(artifacts, ({ definition }) => definition);
  for (const [definition, [first, ...others]] of byDefinition) {
    const { file, label } = first;
    const isPath = !/^[a-z][a-z0-9+.-]*:/i.test(file);
    if (first.isFolder && definition.file) {
      checkFolder(definition, isPath && await find(file) !== undefined, label, report);
      continue;
    }
    // Skip URLs with other schemes, such as images in a registry: they are not files.
    if (!definition.file || !isPath && !/^https?:/i.test(file)) continue;
    const found = await find(file);
    if (!found) {
      const isNamed = [first, ...others].some((each) =>
        namedArtifacts.get(each.node)?.has(each.name)
      );
      report[isNamed ? "error" : "warn"]("TOSCA_ARTIFACT_FILE", definition.file.node, {
        what: `Cannot find the file "${definition.file.value}" of ${label}`,
        why: isPath ? `There is no "${file}" beside the template` : `"${file}" was not fetched`,
        fix: isPath
          ? "Correct the path; it is relative to the file that defines the artifact"
          : "Run the command on a machine that can reach the server, or download the file and use its path",
      });
    } else {
      await checkDigest(definition, found, label, report);
      if (first.isUnpacked) await checkArchive(definition, found, label, report);
    }
  }
}

function checkFolder(
  { file, checksum }: ArtifactDefinition,
  isFound: boolean,
  label: string,
  report: Model["report"],
): void {
  if (!isFound) {
    report.error("TOSCA_ARTIFACT_FILE", file!.node, {
      what: `Cannot find the folder "${file!.value}" of ${label}`,
      why: "A Folder must be a local directory, and cannot come from an archive or a URL",
      fix: "Correct the path; it is relative to the file that defines the artifact",
    });
  } else if (checksum) {
    report.error("TOSCA_ARTIFACT_FILE", checksum.node, {
      what: `Cannot verify ${label}: a folder has no checksum`,
      fix: "Remove the checksum",
    });
  }
}

async function checkArchive(
  { file }: ArtifactDefinition,
  { pieces }: ArtifactFile,
  label: string,
  report: Model["report"],
): Promise<void> {
  if (!pieces) return;
  const { whyNotUnpackable } = await import("../csar/unpackable.ts");
  const why = await whyNotUnpackable(pieces());
  if (why === undefined) return;
  report.error("TOSCA_ARTIFACT_FILE", file!.node, {
    what: `Cannot unpack the file "${file!.value}" of ${label}`,
    why,
    fix: "Pack the archive again, or download it again",
  });
}

async function checkDigest(
  { checksum, checksum_algorithm: algorithm, file }: ArtifactDefinition,
  { pieces }: ArtifactFile,
  label: string,
  report: Model["report"],
): Promise<void> {
  if (!checksum || !algorithm || !pieces) return;
  const name = algorithm.value.toLowerCase().replace("-", "");
  if (!algorithms.has(name)) {
    report.warn("TOSCA_ARTIFACT_FILE", algorithm.node, {
      what: `Cannot verify ${label}: "${algorithm.value}" is not a supported checksum algorithm`,
      fix: 'Use "sha256"',
    });
    return;
  }
  const hash = createHash(name);
  for await (const piece of pieces()) hash.update(piece);
  const digest = hash.digest("hex");
  if (digest === checksum.value.trim().toLowerCase()) return;
  report.error("TOSCA_ARTIFACT_FILE", checksum.node, {
    what: `Cannot use the file "${file!.value}" of ${label}: its checksum differs`,
    why: `Its ${algorithm.value} checksum is ${digest}`,
    fix: "Check why the file has changed. To accept the new file, write its checksum here",
  });
}
