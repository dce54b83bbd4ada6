import { placeOf } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import type { AnyType, Model, ToscaFile, TypeSection, ValidTypes } from "./model.ts";

/**
 * Resolves a list of valid types, such as `valid_source_node_types` or `members`.
 *
 * A refinement may only narrow the list: each entry must equal or derive from an inherited entry (TOSCA 2.0, sections
 * 7.3, 8.1, 16).
 */
export function resolveValidTypes<T extends AnyType>(
  model: Model,
  toscaFile: ToscaFile,
  written: readonly Text[] | undefined,
  options: {
    readonly keyname: string;
    readonly owner: string;
    readonly sections: readonly TypeSection[];
    readonly inherited?: ValidTypes<T>;
  },
): ValidTypes<T> | undefined {
  const { inherited, keyname, owner, sections } = options;
  if (!written) return inherited;
  const types: T[] = [];
  let hasUnknown = false;
  for (const name of written) {
    const section = sections.find((each) =>
      model.names.findIgnoringAdded(toscaFile, each, name.value)
    ) ??
      sections.find((each) => model.names.find(toscaFile, each, name.value)) ??
      sections[0];
    const type = model.type(section, toscaFile, name, `"${keyname}" of ${owner}`) as T | undefined;
    if (!type) {
      hasUnknown = true;
      continue;
    }
    types.push(type);
    if (!inherited || allowsType(inherited, type)) continue;
    model.report.error("TOSCA_VALID_LIST", name.node, {
      what: `Cannot allow "${name.value}" in "${keyname}" of ${owner}`,
      why:
        `The list may only be narrowed, and "${name.value}" derives from none of the inherited types` +
        (inherited.at ? ` (${placeOf(inherited.at)})` : ""),
      fix: `Use ${
        inherited.types.map((each) => `"${each.name}"`).join(", ")
      } or types derived from them`,
    });
  }
  // If an entry is unknown, which was already reported, allow all types to avoid follow-up errors.
  return hasUnknown ? undefined : { types, at: written[0]?.node };
}

/** Whether a list of valid types allows a type: the list is absent, or contains the type or one of its ancestors. */
export function allowsType(list: ValidTypes | undefined, type: AnyType): boolean {
  // An empty list allows no type.
  // deno-lint-ignore no-explicit-any
  return !list || list.types.some((each) => (type as any).derivesFrom(each));
}
