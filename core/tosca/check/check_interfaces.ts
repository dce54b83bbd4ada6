import type { YamlNode } from "../../yaml/mod.ts";
import { infer, isCompatible } from "../functions/check.ts";
import type { StaticScope } from "../functions/scope.ts";
import type { ArtifactDefinition, ImplementationDefinition } from "../read/artifact.ts";
import { parseExpression } from "../read/expression.ts";
import { type Entries, type Entry, formatNames } from "../read/grammar.ts";
import type { InterfaceAssignment, OperationAssignment } from "../read/interface.ts";
import { suggestNearest } from "../read/suggestions.ts";
import { placeOf } from "../read/report.ts";
import type {
  ArtifactType,
  InterfaceSlot,
  Operation,
  Parameter,
  Schema,
  ToscaFile,
} from "../resolve/model.ts";
import type { Template } from "../resolve/templates.ts";
import { type Assignee, checkAssignments, checkValueNode, reportUndefined } from "./assignments.ts";

/** Checks a template's interface assignments against the definitions in its type (TOSCA 2.0, sections 11.3 to 11.9). */
export function checkInterfaces(
  assigned: Entries<InterfaceAssignment> | undefined,
  defined: ReadonlyMap<string, InterfaceSlot>,
  scope: StaticScope,
  to: Assignee,
  template: Template | undefined,
): void {
  for (const { name, key, value } of assigned?.values() ?? []) {
    const slot = defined.get(name);
    if (!slot) {
      const isReported = to.isPartial || template?.type?.defines("interfaces", name);
      if (!isReported) reportUndefined(scope, key, "interface", name, defined.keys(), to);
      continue;
    }
    const label = `interface "${name}" of ${to.label}`;
    checkParameters("input", value.inputs, slot.inputs, scope, label);
    checkOperations("operation", value.operations, slot.operations, slot, scope, label, template);
    checkOperations(
      "notification",
      value.notifications,
      slot.notifications,
      slot,
      scope,
      label,
      template,
    );
  }
}

function checkOperations(
  noun: "operation" | "notification",
  assigned: Entries<OperationAssignment> | undefined,
  defined: ReadonlyMap<string, Operation>,
  slot: InterfaceSlot,
  scope: StaticScope,
  owner: string,
  template: Template | undefined,
): void {
  for (const { name, key, value } of assigned?.values() ?? []) {
    const operation = defined.get(name);
    const label = `${noun} "${name}" of ${owner}`;
    if (!operation) {
      if (slot.type.isPartial) continue;
      scope.model.report.error("TOSCA_OPERATION_UNKNOWN", key, {
        what: `Cannot find the ${noun} "${name}" of ${owner}`,
        why: `Interface type "${slot.type.name}" defines ${formatNames(defined.keys())}` +
          (slot.type.key ? ` (${placeOf(slot.type.key)})` : ""),
        fix: suggestNearest(name, defined.keys()) ?? "Define it in the interface type",
      });
      continue;
    }
    const inputs = new Map([...slot.inputs, ...operation.inputs]);
    checkParameters("input", value.inputs, inputs, scope, label);
    checkParameters("output", value.outputs, operation.outputs, scope, label);
    if (value.implementation) {
      const artifacts = template
        ? [...template.type?.artifacts.keys() ?? [], ...template.definition.artifacts?.keys() ?? []]
        : [];
      checkImplementation(value.implementation, artifacts, scope, label);
    }
  }
}

function checkParameters(
  noun: "input" | "output",
  assigned: Entries<YamlNode> | undefined,
  defined: ReadonlyMap<string, Parameter>,
  scope: StaticScope,
  owner: string,
): void {
  const isInput = noun === "input";
  for (const { name, key, value } of assigned?.values() ?? []) {
    const parameter = defined.get(name);
    const label = `${noun} "${name}" of ${owner}`;
    const fixed = isInput ? parameter?.fixed : parameter?.mapping;
    if (fixed) {
      scope.model.report.error("TOSCA_FIXED", key, {
        what: isInput ? `Cannot change ${label}: its value is fixed` : `Cannot map ${label} again`,
        why: `It is ${isInput ? "fixed" : "mapped"} at ${placeOf(fixed.node)}`,
        fix: isInput ? "Remove it here" : "Remove the mapping here",
      });
    } else if (isInput) checkValueNode(value, scope, parameter?.schema, label);
    else checkMapping(value, scope, label, parameter?.schema);
  }
}

/** Checks an output mapping such as `[ SELF, attribute, … ]`: a TOSCA Path followed by an attribute name. */
export function checkMapping(
  node: YamlNode,
  scope: StaticScope,
  label: string,
  schema?: Schema,
): void {
  if (node.kind !== "list" || node.items.length < 2) {
    scope.model.report.error("TOSCA_PATH", node, {
      what: `Cannot map ${label}`,
      why: "A mapping is a list: a path and an attribute",
      fix: "Write [ SELF, ATTRIBUTE ]",
    });
    return;
  }
  const selection = parseExpression(node, scope.model.report);
  if (selection?.kind !== "list") return;
  const found = infer(
    {
      kind: "call",
      name: "get_attribute",
      args: selection.items,
      hasList: true,
      at: node,
      purpose: `Cannot map ${label}`,
    },
    scope,
  );
  if (!found || !schema || isCompatible(schema, found)) return;
  scope.model.report.error("TOSCA_VALUE_TYPE", node, {
    what: `Cannot map ${label} to an attribute of the type "${found.type.name}"`,
    why: `It is of the type "${schema.type.name}"; values are not converted`,
    fix: "Map the output to an attribute of the same type, or change one of the two types",
  });
}

/**
 * Checks the artifacts of an implementation. A name that is not an artifact is treated as a file (TOSCA 2.0, section
 * 11.6).
 */
export function checkImplementation(
  implementation: ImplementationDefinition,
  artifacts: readonly string[],
  scope: StaticScope,
  label: string,
): void {
  const references = [implementation.primary, ...implementation.dependencies ?? []];
  for (const each of references) {
    if (!each) continue;
    if ("at" in each) {
      checkArtifact(
        { name: "implementation", key: each.at, value: each },
        scope.toscaFile,
        scope,
        label,
      );
      continue;
    }
    if (artifacts.includes(each.value)) continue;
    const near = suggestNearest(each.value, artifacts);
    scope.model.report.warn("TOSCA_IMPLEMENTATION_PATH", each.node, {
      what:
        `Cannot find the artifact "${each.value}" of ${label}; the name is treated as a file path`,
      why: `The artifacts are ${formatNames(artifacts)}`,
      fix: near ?? `Define it under "artifacts", with its type and file`,
    });
  }
}

/** Checks an artifact definition (TOSCA 2.0, section 12.2). */
export function checkArtifact(
  entry: Entry<ArtifactDefinition>,
  toscaFile: ToscaFile,
  scope: StaticScope,
  owner: string,
): void {
  const { name, key, value } = entry;
  const { model } = scope;
  const label = `artifact "${name}" of ${owner}`;
  if (value.checksum && !value.checksum_algorithm) {
    model.report.error("TOSCA_ARTIFACT", value.checksum.node, {
      what: `Cannot verify ${label}: it has a checksum and no "checksum_algorithm"`,
      fix: 'Add "checksum_algorithm: sha256"',
    });
  }
  if (value.repository && !toscaFile.definition.repositories?.has(value.repository.value)) {
    const names = [...toscaFile.definition.repositories?.keys() ?? []];
    model.report.error("TOSCA_REPOSITORY_UNKNOWN", value.repository.node, {
      what: `Cannot find the repository "${value.repository.value}" of ${label}`,
      why: `The repositories of this file are ${formatNames(names)}`,
      fix: suggestNearest(value.repository.value, names) ?? 'Define it under "repositories"',
    });
  }
  checkArtifactPath(value, toscaFile, scope, label);
  const type = value.type &&
    model.type("artifact_types", toscaFile, value.type, label) as ArtifactType | undefined;
  if (!type) return;
  // Only a warning: artifacts in the TOSCA committee's own examples have properties that their types do not define.
  const to = { label, key, type: type.label, isPartial: type.isPartial, isLoose: true };
  checkAssignments(
    value.properties,
    type.properties,
    { ...scope, toscaFile },
    to,
    "property",
  );
}

function checkArtifactPath(
  definition: ArtifactDefinition,
  toscaFile: ToscaFile,
  scope: StaticScope,
  label: string,
): void {
  const file = definition.file?.value;
  if (!file || definition.repository || /^[a-z][a-z0-9+.-]*:/i.test(file)) return;
  if (!toscaFile.isContained) return;
  const depth = file.startsWith("/") ? 0 : toscaFile.path.split("/").length - 1;
  let level = depth;
  for (const part of file.split("/")) {
    if (part === "..") level--;
    else if (part !== "." && part !== "") level++;
    if (level >= 0) continue;
    scope.model.report.error("TOSCA_IMPORT_ESCAPES", definition.file!.node, {
      what: `Cannot use the file "${file}" of ${label}: the path leaves the package`,
      why: "A package must contain all files that it uses",
      fix: "Put the file into the package",
    });
    return;
  }
}
