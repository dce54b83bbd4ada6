import type { Entry } from "../read/grammar.ts";
import type { TypeBase, TypeDefinition } from "./model.ts";

/** The keynames whose definitions derived types inherit. */
type Keyname = "properties" | "attributes" | "capabilities" | "requirements" | "interfaces";

/** The fields that distinguish a standalone definition from a refinement. */
interface DefinitionFields {
  readonly type?: unknown;
  readonly capability?: unknown;
  readonly relationship?: unknown;
  readonly isShort?: true;
}

/**
 * Returns the parent definitions that a type inherits. A definition that the profile added in a later version is not
 * inherited if the type has a standalone definition of the same name, because the type may be older than the addition.
 */
export function inheritedBy<T>(
  type: TypeBase<TypeDefinition>,
  ofParent: ReadonlyMap<string, T> | undefined,
  ...keynames: readonly Keyname[]
): ReadonlyMap<string, T> | undefined {
  const own = definitionsOf(type, keynames).filter(({ name, value }) =>
    ofParent?.has(name) && isStandalone(value) && isAddedAbove(type, name, keynames)
  );
  if (own.length === 0) return ofParent;
  const names = new Set(own.map(({ name }) => name));
  return new Map([...ofParent!].filter(([name]) => !names.has(name)));
}

function definitionsOf(
  { definition }: TypeBase<TypeDefinition>,
  keynames: readonly Keyname[],
): readonly Entry<DefinitionFields>[] {
  const parts = definition as {
    readonly [K in Keyname]?: Pick<Map<string, Entry<DefinitionFields>>, "values">;
  };
  return keynames.flatMap((each) => [...parts[each]?.values() ?? []]);
}

/** Whether a definition is complete without an inherited definition to refine. */
function isStandalone({ type, capability, relationship, isShort }: DefinitionFields): boolean {
  return Boolean(type ?? (capability && (relationship ?? isShort)));
}

/**
 * Returns the names of a type's properties and attributes that shadow later additions to a profile. The orchestrator
 * must not give these values the profile's meaning.
 */
export function shadowingNames(type: TypeBase<TypeDefinition>): readonly string[] {
  const { parent, toscaFile } = type;
  if (
    !parent || toscaFile?.profile !== undefined && toscaFile.profile === parent.toscaFile?.profile
  ) {
    return [];
  }
  const keynames = ["properties", "attributes"] as const;
  return definitionsOf(type, keynames)
    .filter(({ name, value }) => isStandalone(value) && isAddedAbove(type, name, keynames))
    .map(({ name }) => name);
}

/** Whether the nearest ancestor that defines a name gained that definition in a later profile version. */
function isAddedAbove(
  { parent }: TypeBase<TypeDefinition>,
  name: string,
  keynames: readonly Keyname[],
): boolean {
  if (!parent) return false;
  return definitionsOf(parent, keynames).some((each) => each.name === name)
    ? parent.toscaFile?.added.has(`${parent.name}.${name}`) ?? false
    : isAddedAbove(parent, name, keynames);
}
