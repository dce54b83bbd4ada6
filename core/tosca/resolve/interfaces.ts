import type { YamlNode } from "../../yaml/mod.ts";
import { type Expression, parseExpression } from "../read/expression.ts";
import { type Entries, type Entry, formatNames } from "../read/grammar.ts";
import type {
  InterfaceDefinition,
  InterfaceTypeDefinition,
  OperationDefinition,
} from "../read/interface.ts";
import { suggestNearest } from "../read/suggestions.ts";
import { placeOf } from "../read/report.ts";
import type {
  InterfaceParts,
  InterfaceSlot,
  InterfaceType,
  Model,
  Operation,
  Parameter,
  ToscaFile,
} from "./model.ts";
import { resolveParameters } from "./parameters.ts";
import { describedBy } from "./properties.ts";
import { LazyType } from "./type_base.ts";

export class LazyInterfaceType extends LazyType<InterfaceTypeDefinition> implements InterfaceType {
  declare readonly section: "interface_types";

  #parts: InterfaceParts | undefined;

  get inputs(): ReadonlyMap<string, Parameter> {
    return this.#resolve().inputs;
  }

  get operations(): ReadonlyMap<string, Operation> {
    return this.#resolve().operations;
  }

  get notifications(): ReadonlyMap<string, Operation> {
    return this.#resolve().notifications;
  }

  #resolve(): InterfaceParts {
    if (this.#parts) return this.#parts;
    const { model, toscaFile, definition, label } = this;
    const above = this.above;
    for (
      const each of [
        ...definition.operations?.values() ?? [],
        ...definition.notifications?.values() ?? [],
      ]
    ) {
      checkInTypeOperation(model, each, label);
    }
    checkInTypeInputs(model, definition.inputs, label);
    return this.#parts = resolveParts(model, toscaFile!, definition, label, above, true);
  }
}

/** Resolves the interfaces of a type, with inherited interfaces first. */
export function resolveInterfaces(
  model: Model,
  toscaFile: ToscaFile,
  own: Entries<InterfaceDefinition> | undefined,
  options: {
    readonly owner: string;
    readonly inherited?: ReadonlyMap<string, InterfaceSlot>;
    readonly refines?: string;
    /** Whether unknown interfaces may be inherited from an unresolved ancestor. */
    readonly isOpen?: boolean;
  },
): ReadonlyMap<string, InterfaceSlot> {
  const slots = new Map(options.inherited);
  for (const entry of own?.values() ?? []) {
    const inherited = slots.get(entry.name);
    if (!inherited && options.refines !== undefined) {
      model.report.error("TOSCA_NOT_REFINING", entry.key, {
        what: `Cannot add the interface "${entry.name}" in ${options.owner}`,
        why: `Only the definitions of ${options.refines} may be refined here: ${
          formatNames(slots.keys())
        }`,
        fix: suggestNearest(entry.name, slots.keys()) ?? `Define it in ${options.refines}`,
      });
      continue;
    }
    if (!inherited && !entry.value.type && options.isOpen) continue;
    const result = resolveInterface(model, toscaFile, entry, inherited, options.owner);
    if (result) slots.set(entry.name, result);
  }
  return slots;
}

function resolveInterface(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<InterfaceDefinition>,
  inherited: InterfaceSlot | undefined,
  owner: string,
): InterfaceSlot | undefined {
  const { name, key, value: definition } = entry;
  const label = `interface "${name}" of ${owner}`;
  const type = definition.type
    ? model.type("interface_types", toscaFile, definition.type, label) as InterfaceType | undefined
    : inherited?.type;
  if (!type) {
    if (!definition.type && !(definition.at.kind === "map" && definition.at.entry("type"))) {
      model.report.error("TOSCA_KEYNAME_MISSING", key, {
        what: `Cannot read ${label}: the mandatory keyname "type" is missing`,
        fix: 'Add "type"',
      });
    }
    return undefined;
  }
  if (inherited && !type.derivesFrom(inherited.type)) {
    reportRefinedType(model, definition.type!.node, label, inherited.type, type);
  }
  const base = inherited && inherited.type === type
    ? inherited
    : inherited
    ? joined(type, inherited)
    : type;
  const parts = resolveParts(model, toscaFile, definition, label, base, false, type);
  return { name, key, type, ...parts };
}

/**
 * Returns the base of an interface whose type is refined: the new type's members, overlaid with the inherited members.
 */
function joined(type: InterfaceType, inherited: InterfaceSlot): InterfaceParts {
  return {
    inputs: new Map([...type.inputs, ...inherited.inputs]),
    operations: new Map([...type.operations, ...inherited.operations]),
    notifications: new Map([...type.notifications, ...inherited.notifications]),
  };
}

/** Reports a refinement whose type does not derive from the inherited type. */
export function reportRefinedType(
  model: Model,
  at: YamlNode,
  label: string,
  inherited: { readonly label: string; readonly key: YamlNode | undefined },
  type: { readonly label: string },
): void {
  model.report.error("TOSCA_REFINEMENT", at, {
    what: `Cannot refine ${label} with ${type.label}`,
    why: `It does not derive from the inherited ${inherited.label}` +
      (inherited.key ? ` (${placeOf(inherited.key)})` : ""),
    fix: "Keep the type, or use one that derives from the inherited one",
  });
}

function resolveParts(
  model: Model,
  toscaFile: ToscaFile,
  definition: InterfaceTypeDefinition | InterfaceDefinition,
  label: string,
  base: InterfaceParts | undefined,
  canAdd: boolean,
  type?: InterfaceType,
): InterfaceParts {
  const resolveAll = (
    noun: string,
    own: Entries<OperationDefinition> | undefined,
    inherited: ReadonlyMap<string, Operation> | undefined,
  ) => {
    const operations = new Map(inherited);
    for (const entry of own?.values() ?? []) {
      const known = operations.get(entry.name);
      if (!known && !canAdd) {
        if (!type?.isPartial) reportOperation(model, noun, entry, operations.keys(), label, type);
        continue;
      }
      operations.set(
        entry.name,
        resolveOperation(model, toscaFile, entry, known, `${noun} "${entry.name}" of ${label}`),
      );
    }
    return operations;
  };
  return {
    inputs: resolveParameters(model, toscaFile, definition.inputs, {
      noun: "input",
      direction: "outgoing",
      owner: label,
      inherited: base?.inputs,
    }),
    operations: resolveAll("operation", definition.operations, base?.operations),
    notifications: resolveAll("notification", definition.notifications, base?.notifications),
  };
}

function resolveOperation(
  model: Model,
  toscaFile: ToscaFile,
  entry: Entry<OperationDefinition>,
  inherited: Operation | undefined,
  label: string,
): Operation {
  const definition = entry.value;
  const implementation = definition.implementation
    ? { definition: definition.implementation, toscaFile }
    : inherited?.implementation;
  return {
    name: entry.name,
    key: entry.key,
    ...(implementation ? { implementation } : {}),
    ...describedBy(definition, inherited),
    inputs: resolveParameters(model, toscaFile, definition.inputs, {
      noun: "input",
      direction: "outgoing",
      owner: label,
      inherited: inherited?.inputs,
    }),
    outputs: resolveParameters(model, toscaFile, definition.outputs, {
      noun: "output",
      direction: "incoming",
      owner: label,
      inherited: inherited?.outputs,
    }),
  };
}

function reportOperation(
  model: Model,
  noun: string,
  entry: Entry<unknown>,
  known: Iterable<string>,
  label: string,
  type: InterfaceType | undefined,
): void {
  const names = [...known];
  model.report.error("TOSCA_OPERATION_UNKNOWN", entry.key, {
    what: `Cannot find the ${noun} "${entry.name}" of ${label}`,
    why:
      `${type ? type.label[0].toUpperCase() + type.label.slice(1) : "The interface"} defines ${
        formatNames(names)
      }` + (type?.key ? ` (${placeOf(type.key)})` : ""),
    fix: suggestNearest(entry.name, names) ?? `Define it in the interface type`,
  });
}

/**
 * Checks that an operation in an interface type has no implementation, output mapping or graph query (TOSCA 2.0,
 * section 11.1).
 */
function checkInTypeOperation(
  model: Model,
  entry: Entry<OperationDefinition>,
  owner: string,
): void {
  const { implementation, inputs, outputs } = entry.value;
  if (implementation) {
    const at = implementation.at.site ?? implementation.at;
    model.report.error("TOSCA_INTERFACE_TYPE", at, {
      what: `Cannot implement "${entry.name}" in ${owner}`,
      why: "An interface type declares operations but must not implement them",
      fix: "Move the implementation to the interface of a node type, relationship type or template",
    });
  }
  for (const output of outputs?.values() ?? []) {
    const mapping = output.value.mapping ?? (output.value.isShort ? output.value.at : undefined);
    if (!mapping) continue;
    model.report.error("TOSCA_INTERFACE_TYPE", mapping.site ?? mapping, {
      what: `Cannot map output "${output.name}" of "${entry.name}" in ${owner}`,
      why: "An interface type does not belong to a node, so it has no attribute to set",
      fix: "Move the mapping to a node type, relationship type or template",
    });
  }
  checkInTypeInputs(model, inputs, owner);
}

function checkInTypeInputs(
  model: Model,
  inputs:
    | Entries<{ readonly value?: YamlNode; readonly isShort?: true; readonly at: YamlNode }>
    | undefined,
  owner: string,
): void {
  for (const input of inputs?.values() ?? []) {
    const node = input.value.value ?? (input.value.isShort ? input.value.at : undefined);
    const expression = node && parseExpression(node, model.report);
    const name = expression && findGraphCall(expression);
    if (!name) continue;
    model.report.error("TOSCA_INTERFACE_TYPE", node, {
      what: `Cannot use "$${name}" in the value of input "${input.name}" of ${owner}`,
      why:
        "An interface type does not belong to a node, so it has no properties or attributes to read",
      fix: "Give the value in a node type, relationship type or template",
    });
  }
}

function findGraphCall(expression: Expression): string | undefined {
  switch (expression.kind) {
    case "literal":
      return undefined;
    case "list":
      return firstOf(expression.items);
    case "map":
      return firstOf(expression.entries.flatMap(({ key, value }) => [key, value]));
    case "call":
      return /^get_(property|attribute)$/.test(expression.name)
        ? expression.name
        : firstOf(expression.args);
  }
}

function firstOf(expressions: readonly Expression[]): string | undefined {
  for (const each of expressions) {
    const found = findGraphCall(each);
    if (found) return found;
  }
}
