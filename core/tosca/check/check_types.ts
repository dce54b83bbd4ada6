import { checkExpression } from "../functions/check.ts";
import { conform } from "../functions/conform.ts";
import { evaluate } from "../functions/evaluate.ts";
import type { StaticScope } from "../functions/scope.ts";
import { readVersion } from "../functions/text_types.ts";
import type { NodeView, View } from "../functions/views.ts";
import { isConstant, parseExpression } from "../read/expression.ts";
import type {
  AnyType,
  Clause,
  InterfaceSlot,
  Model,
  NodeType,
  Parameter,
  PolicyType,
  RelationshipType,
  Schema,
  ScopedValue,
  ToscaFile,
  TypeSection,
  ValueChecks,
} from "../resolve/model.ts";
import { checkValueNode } from "./assignments.ts";
import { checkDataType, checkReserved } from "./check_data_type.ts";
import { checkArtifact, checkImplementation, checkMapping } from "./check_interfaces.ts";

/** Returns the value checks that type resolution calls back into. */
export function valueChecks(model: Model): ValueChecks {
  return {
    checkTypeValue: (value, schema, label) => checkTypeValue(model, value, schema, label),
    checkClause: (clause, schema, label) => checkClause(model, clause, schema, label),
  };
}

/** Checks the default or fixed value of a definition. The type of `SELF` is unknown at this point. */
function checkTypeValue(
  model: Model,
  { node, toscaFile }: ScopedValue,
  schema: Schema,
  label: string,
): void {
  const expression = parseExpression(node, model.report);
  if (!expression) return;
  if (!isConstant(expression)) {
    const self: View = { ...anyNode, mayBeRelationship: true };
    return checkExpression(expression, { ...openScope(model, toscaFile), self }, schema, label);
  }
  const scope = { model, toscaFile };
  const datum = evaluate(expression, scope);
  if (datum) conform(datum, schema, scope, label);
}

/** Checks that a validation clause is boolean and is applicable to the validated type. */
function checkClause(model: Model, clause: Clause, schema: Schema, label: string): void {
  const scope: StaticScope = { ...openScope(model, clause.toscaFile), validatedSchema: schema };
  const boolean = model.builtIn("boolean").schema;
  checkExpression(clause.expression, scope, boolean, `the validation of ${label}`);
}

const anyNode: NodeView = { kind: "node", label: "SELF", type: undefined, isOpen: true };

/** Returns a scope in which `SELF` has an unknown type, so only the syntax of paths is checked. */
function openScope(model: Model, toscaFile: ToscaFile): StaticScope {
  return { model, toscaFile, self: anyNode, hasNodeIndex: true, hasRelationshipIndex: true };
}

const typeSections: readonly TypeSection[] = [
  "data_types",
  "artifact_types",
  "capability_types",
  "interface_types",
  "relationship_types",
  "node_types",
  "group_types",
  "policy_types",
];

/** Checks every type and function of a file. */
export function checkTypes(model: Model, toscaFile: ToscaFile): void {
  for (const section of typeSections) {
    for (const entry of toscaFile.definition[section]?.values() ?? []) {
      if (section === "data_types") checkReserved(model, entry.name, entry.key);
      const type = model.typeOf(section, { toscaFile, entry });
      if (type) checkType(model, type);
    }
  }
  for (const entry of toscaFile.definition.functions?.values() ?? []) {
    const found = model.functionOf(toscaFile, entry);
    for (const { implementation } of found.signatures) {
      if (!implementation) continue;
      checkImplementation(
        implementation.definition,
        [],
        openScope(model, toscaFile),
        `function "${entry.name}"`,
      );
    }
  }
}

function checkType(model: Model, type: AnyType): void {
  const { version } = type.definition;
  if (version && !readVersion(version.value)) {
    model.report.error("TOSCA_VERSION_FORM", version.node, {
      what: `Cannot read the version "${version.value}" of ${type.label}`,
      why: "A version is major.minor[.fix[.qualifier[-build]]]",
      fix: "Write 1.0, 1.0.2 or 1.0.2.beta-3, in quotes if it has only two parts",
    });
  }
  if (type.section === "data_types") checkDataType(model, type);
  else if (type.section === "node_types") checkNodeType(model, type);
  else if (type.section === "relationship_types") checkRelationshipType(model, type);
  else if (type.section === "capability_types") {
    void [type.properties, type.attributes, type.validSources, type.validRelationships];
  } else if (type.section === "group_types") void [type.properties, type.attributes, type.members];
  else if (type.section === "policy_types") checkPolicyType(model, type);
  else if (type.section === "artifact_types") void type.properties;
  else if (type.section === "interface_types") {
    checkInterfaceValues(model, type, type.toscaFile!, undefined, type.label, []);
  }
}

function checkPolicyType(model: Model, type: PolicyType): void {
  void [type.properties, type.targets, type.triggers];
  const scope = openScope(model, type.toscaFile!);
  const { schema } = model.builtIn("boolean");
  for (const { name, value } of type.definition.triggers?.values() ?? []) {
    const { condition } = value;
    const label = `condition of trigger "${name}" of ${type.label}`;
    if (condition) model.defer(() => checkValueNode(condition, scope, schema, label));
  }
}

function checkNodeType(model: Model, type: NodeType): void {
  const toscaFile = type.toscaFile!;
  void [type.properties, type.attributes, type.capabilities];
  const self: View = { kind: "node", label: type.label, type, isOpen: false };
  const scope: StaticScope = { model, toscaFile, self, hasNodeIndex: true };
  const artifacts = [...type.artifacts.keys()];
  for (const entry of type.definition.artifacts?.values() ?? []) {
    model.defer(() => checkArtifact(entry, toscaFile, scope, type.label));
  }
  for (const slot of type.interfaces.values()) {
    if (type.definition.interfaces?.has(slot.name)) {
      checkInterfaceValues(
        model,
        slot,
        toscaFile,
        self,
        `interface "${slot.name}" of ${type.label}`,
        artifacts,
      );
    }
  }
  for (const requirement of type.requirements.values()) {
    if (requirement.owner !== type) continue;
    for (const { expression, toscaFile: from } of requirement.filters) {
      const relationship: View = {
        kind: "relationship",
        label: `the relationship of requirement "${requirement.name}" of ${type.label}`,
        slot: requirement.relationship,
        isOpen: !requirement.relationship,
        source: { kind: "node", label: type.label, type, isOpen: true },
        target: requirement.node &&
          { kind: "node", label: requirement.node.label, type: requirement.node, isOpen: true },
        capability: requirement.capability && {
          kind: "capability",
          label: requirement.capability.label,
          slot: requirement.capability,
          isOpen: true,
          node: undefined,
        },
      };
      const inner: StaticScope = {
        ...scope,
        toscaFile: from,
        self: relationship,
        hasRelationshipIndex: true,
      };
      const label = `node filter of requirement "${requirement.name}" of ${type.label}`;
      model.defer(() => checkExpression(expression, inner, model.builtIn("boolean").schema, label));
    }
  }
  checkDefaultsOf(
    model,
    [...type.properties.values(), ...type.attributes.values()],
    self,
    type.label,
  );
}

/** Checks the default and fixed values that contain function calls, with the defining type as `SELF`. */
function checkDefaultsOf(
  model: Model,
  properties: readonly {
    readonly name: string;
    readonly owner: string;
    readonly default?: ScopedValue;
    readonly fixed?: ScopedValue;
    readonly schema: Schema | undefined;
  }[],
  self: View,
  owner: string,
): void {
  for (const property of properties) {
    if (property.owner !== owner) continue;
    const sited = property.fixed ?? property.default;
    const expression = sited && parseExpression(sited.node, model.report);
    if (!expression || isConstant(expression)) continue;
    const scope: StaticScope = {
      model,
      toscaFile: sited.toscaFile,
      self,
      hasNodeIndex: true,
      hasRelationshipIndex: true,
    };
    model.defer(() =>
      checkExpression(expression, scope, property.schema, `property "${property.name}" of ${owner}`)
    );
  }
}

function checkRelationshipType(model: Model, type: RelationshipType): void {
  void [
    type.properties,
    type.attributes,
    type.validCapabilities,
    type.validTargets,
    type.validSources,
  ];
  const self: View = {
    kind: "relationship",
    label: type.label,
    slot: type,
    isOpen: false,
    source: undefined,
    target: undefined,
    capability: undefined,
  };
  for (const slot of type.interfaces.values()) {
    if (type.definition.interfaces?.has(slot.name)) {
      checkInterfaceValues(
        model,
        slot,
        type.toscaFile!,
        self,
        `interface "${slot.name}" of ${type.label}`,
        [],
      );
    }
  }
  checkDefaultsOf(
    model,
    [...type.properties.values(), ...type.attributes.values()],
    self,
    type.label,
  );
}

/** Checks input values, mappings and implementations of an interface type or definition. */
function checkInterfaceValues(
  model: Model,
  parts: Pick<InterfaceSlot, "inputs" | "operations" | "notifications">,
  toscaFile: ToscaFile,
  self: View | undefined,
  label: string,
  artifacts: readonly string[],
): void {
  const scope: StaticScope = {
    model,
    toscaFile,
    ...(self ? { self } : {}),
    hasNodeIndex: true,
    hasRelationshipIndex: self?.kind === "relationship",
  };
  const checkValue = (sited: ScopedValue | undefined, schema: Schema | undefined, what: string) => {
    if (!sited || sited.toscaFile !== toscaFile || !self) return;
    model.defer(() =>
      checkValueNode(sited.node, { ...scope, toscaFile: sited.toscaFile }, schema, what)
    );
  };
  const checkInput = ({ name, fixed, schema, default: fallback }: Parameter, owner: string) => {
    checkValue(fixed, schema, `input "${name}" of ${owner}`);
    // `checkTypeValue` has also accepted the paths of a relationship.
    if (self?.kind !== "node" || fallback?.toscaFile !== toscaFile) return;
    const what = `the default of input "${name}" of ${owner}`;
    model.defer(() => {
      if (model.report.hasErrorIn(fallback.node)) return;
      checkValueNode(fallback.node, openScope(model, toscaFile), undefined, what);
    });
  };
  for (const input of parts.inputs.values()) checkInput(input, label);
  for (const operation of [...parts.operations.values(), ...parts.notifications.values()]) {
    const owner = `"${operation.name}" of ${label}`;
    for (const input of operation.inputs.values()) checkInput(input, owner);
    for (const { name, mapping, schema } of operation.outputs.values()) {
      if (mapping && mapping.toscaFile === toscaFile && self) {
        const label = `output "${name}" of ${owner}`;
        model.defer(() => checkMapping(mapping.node, scope, label, schema));
      }
    }
    const { implementation } = operation;
    if (implementation && implementation.toscaFile === toscaFile && self) {
      model.defer(() => checkImplementation(implementation.definition, artifacts, scope, owner));
    }
  }
}
