import { suggest } from "../../base/mod.ts";
import { describeNode, stringOf, type YamlMap, type YamlNode } from "../../yaml/mod.ts";
import { artifactTypeDefinition } from "./artifact.ts";
import { capabilityTypeDefinition } from "./capability.ts";
import { dataTypeDefinition } from "./data_type.ts";
import { functionDefinition } from "./function_definition.ts";
import {
  entity,
  formatNames,
  listOf,
  mapOf,
  type Read,
  type Reader,
  shapedLike,
} from "./grammar.ts";
import { groupTypeDefinition } from "./group.ts";
import { interfaceTypeDefinition } from "./interface.ts";
import { nodeTypeDefinition } from "./node_type.ts";
import { type Fix, suggestName, suggestNearest } from "./suggestions.ts";
import { policyTypeDefinition } from "./policy.ts";
import { relationshipTypeDefinition } from "./relationship.ts";
import type { Report } from "./report.ts";
import { anyMap, nameText, text } from "./scalars.ts";
import { serviceTemplateDefinition } from "./service_template.ts";

const longRepository = entity("repository definition", {
  url: nameText,
  description: text,
  metadata: anyMap,
}, {
  mandatory: ["url"],
  legacy: { credential: "Remove it: repository credentials do not belong in a template" },
});

/** A repository definition (TOSCA 2.0, section 6.5). */
export type RepositoryDefinition = Read<typeof longRepository>;

const repositoryDefinition: Reader<RepositoryDefinition> = shapedLike(
  longRepository,
  (node, report, label) => {
    const value = stringOf(node);
    if (value) return { at: node, url: { value, node } };
    return longRepository(node, report, label);
  },
);

const longImport = entity("import definition", {
  url: nameText,
  profile: nameText,
  repository: nameText,
  namespace: nameText,
  description: text,
  metadata: anyMap,
}, {
  legacy: {
    file: suggestName("url"),
    namespace_uri: 'Write "profile", or "namespace" for a prefix',
    namespace_prefix: suggestName("namespace"),
  },
  renamed: { file: "url", namespace_prefix: "namespace" },
  earlierForm(name, node) {
    const value = node.get(name)!;
    const file = stringOf(value.kind === "map" ? value.get("file") ?? value : value);
    if (node.entries.length > 1 || file === undefined) return undefined;
    return {
      form: 'An import of the form "NAME: FILE"',
      fix: `Write "- url: ${file}". To use its types as ${name}:TYPE, add "namespace: ${name}"`,
    };
  },
});

/** An import definition (TOSCA 2.0, section 6.8). */
export type ImportDefinition = Read<typeof longImport>;

const importDefinition: Reader<ImportDefinition> = shapedLike(longImport, (node, report, label) => {
  const value = stringOf(node);
  if (value) return { at: node, url: { value, node } };
  return longImport(node, report, label);
});

const fileFields = {
  tosca_definitions_version: text,
  description: text,
  metadata: anyMap,
  dsl_definitions: anyMap,
  repositories: mapOf("repository", repositoryDefinition),
  imports: listOf(importDefinition),
  profile: nameText,
  functions: mapOf("function", functionDefinition),
  artifact_types: mapOf("artifact type", artifactTypeDefinition),
  data_types: mapOf("data type", dataTypeDefinition),
  capability_types: mapOf("capability type", capabilityTypeDefinition),
  interface_types: mapOf("interface type", interfaceTypeDefinition),
  relationship_types: mapOf("relationship type", relationshipTypeDefinition),
  node_types: mapOf("node type", nodeTypeDefinition),
  group_types: mapOf("group type", groupTypeDefinition),
  policy_types: mapOf("policy type", policyTypeDefinition),
  service_template: serviceTemplateDefinition,
};

const readFields = entity("TOSCA file", fileFields, {
  legacy: {
    topology_template: suggestName("service_template"),
    namespace: 'In a file of types, write "profile"; in another, remove it',
    template_name: 'Put it under "metadata"',
    template_author: 'Put it under "metadata"',
    template_version: 'Put it under "metadata"',
    schemas: "Remove it: describe values with data types",
  },
  renamed: { topology_template: "service_template" },
});

/** A TOSCA file (TOSCA 2.0, section 6.1). */
export type FileDefinition = Read<typeof readFields>;

/** The grammar of a TOSCA file, for editor features. */
export const fileShape = readFields;

/** Reads the root of a TOSCA file. Returns `undefined` if the document is not TOSCA 2.0. */
export function readFile(root: YamlNode, report: Report): FileDefinition | undefined {
  if (root.kind !== "map") {
    report.error("TOSCA_FILE", root, {
      what: `Cannot read the file as TOSCA: its root is ${describeNode(root)}`,
      why: "A TOSCA file is a map of keynames",
      fix: 'Begin it with "tosca_definitions_version: tosca_2_0"',
    });
    return undefined;
  }
  if (!checkVersion(root, report)) return undefined;
  return readFields(root, report, "the file");
}

const version = "tosca_2_0";
const earlierVersions = [
  "tosca_simple_yaml_1_0",
  "tosca_simple_yaml_1_1",
  "tosca_simple_yaml_1_2",
  "tosca_simple_yaml_1_3",
];

/** Checks `tosca_definitions_version` and returns whether the file can be read as TOSCA 2.0. */
function checkVersion(root: YamlNode & { kind: "map" }, report: Report): boolean {
  const entry = root.entry("tosca_definitions_version");
  if (!entry) {
    reportMissing(root, report);
    return false;
  }
  const value = stringOf(entry.value);
  if (value !== version) {
    const isEarlier = value !== undefined && earlierVersions.includes(value);
    report.error("TOSCA_VERSION", entry.value, {
      what: `Cannot read a file of the TOSCA version ${
        value === undefined ? describeNode(entry.value) : `"${value}"`
      }`,
      why: isEarlier
        ? `This is an earlier TOSCA version; the supported version is "${version}"`
        : `The known versions are ${formatNames([version, ...earlierVersions])}`,
      fix: isEarlier
        ? "Rewrite the file for TOSCA 2.0"
        : (value && suggestNearest(value, [version])) ||
          (entry.value.start < entry.value.end
            ? suggestName(version)
            : `Begin the file with "tosca_definitions_version: ${version}"`),
    });
    return false;
  }
  if (root.entries[0].key !== entry.key) {
    report.error("TOSCA_VERSION", entry.key, {
      what: 'Cannot have "tosca_definitions_version" after other keynames',
      why: `"${stringOf(root.entries[0].key)}" comes before it`,
      fix: "Move it to the first line; only comments may come before it",
    });
  }
  return true;
}

/** Reports a missing or misspelt `tosca_definitions_version`. */
function reportMissing(root: YamlMap, report: Report): void {
  const first = root.entries[0]?.key ?? root;
  if (root.get("services")?.kind === "map" && !root.entry("service_template")) {
    return report.error("TOSCA_VERSION", first, {
      what: "Cannot read the file as a template",
      why: "It is a compose file",
      fix: `Convert it to a template: khutulun import FILE. Or deploy it: ${
        suggest("service deploy NAME FILE")
      }`,
    });
  }
  report.error("TOSCA_VERSION", first, {
    what: 'Cannot determine the file\'s TOSCA version: "tosca_definitions_version" is missing',
    fix: suggestNearest(stringOf(first) ?? "", ["tosca_definitions_version"]) ??
      suggestVersion(first),
  });
}

/** Suggests adding the version line. The fix is automatic if the first key is at the start of a line. */
function suggestVersion({ source: { text }, start, end, kind }: YamlNode): Fix {
  const line = `tosca_definitions_version: ${version}`;
  const sentence = `Begin the file with "${line}"`;
  const isLine = kind === "scalar" && start < end && (start === 0 || text[start - 1] === "\n");
  return isLine ? { text: `${line}\n${text.slice(start, end)}`, sentence } : sentence;
}
