import { stringOf } from "../../yaml/mod.ts";
import { entity, listOf, mapOf, type Read, type Reader, shapedLike } from "./grammar.ts";
import { suggestName } from "./suggestions.ts";
import { propertyDefinition } from "./property_definition.ts";
import { anyMap, anyValue, nameText, type Text, text } from "./scalars.ts";
import { typeKeynames } from "./types.ts";

/** Reads an artifact type (TOSCA 2.0, section 12.1). */
export const artifactTypeDefinition = entity("artifact type", {
  ...typeKeynames,
  mime_type: text,
  file_ext: listOf(text),
  properties: mapOf("property", propertyDefinition),
});

export type ArtifactTypeDefinition = Read<typeof artifactTypeDefinition>;

/** Reads an artifact definition (TOSCA 2.0, section 12.2). */
export const artifactDefinition = entity("artifact definition", {
  type: nameText,
  file: nameText,
  repository: nameText,
  artifact_version: text,
  checksum: text,
  checksum_algorithm: text,
  properties: mapOf("property", anyValue),
  description: text,
  metadata: anyMap,
}, {
  mandatory: ["type", "file"],
  legacy: {
    version: suggestName("artifact_version"),
    deploy_path: "Remove it: the orchestrator decides where an artifact is deployed",
  },
});

export type ArtifactDefinition = Read<typeof artifactDefinition>;

/** An artifact in an implementation: the name of a node's artifact, or an inline definition. */
export type ArtifactReference = Text | ArtifactDefinition;

/** Reads an artifact's name or definition. */
const artifactReference: Reader<ArtifactReference> = shapedLike(
  artifactDefinition,
  (node, report, label) => {
    if (stringOf(node) !== undefined) return text(node, report, label);
    return artifactDefinition(node, report, label);
  },
);

const longImplementation = entity("implementation", {
  primary: artifactReference,
  dependencies: listOf(artifactReference),
}, {
  legacy: {
    timeout: "Remove it: the orchestrator decides an operation's timeout",
    operation_host: "Remove it: the orchestrator decides where an operation runs",
  },
});

/** An operation's implementation (TOSCA 2.0, section 11.6). */
export type ImplementationDefinition = Read<typeof longImplementation>;

/** Reads an implementation. The short notation is an artifact name. */
export const implementationDefinition: Reader<ImplementationDefinition> = shapedLike(
  longImplementation,
  (node, report, label) => {
    if (stringOf(node) === undefined) return longImplementation(node, report, label);
    const primary = text(node, report, label);
    return primary && { at: node, primary };
  },
);
