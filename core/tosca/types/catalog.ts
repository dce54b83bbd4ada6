import { compareStrings } from "../../base/mod.ts";
import { toJson } from "../../yaml/mod.ts";
import { checkFiles } from "../check/check_files.ts";
import { valueChecks } from "../check/check_types.ts";
import { constraintsOf, describeClauses, describeSchema } from "../functions/describe_schema.ts";
import { Report } from "../read/report.ts";
import { Loader } from "../resolve/load_files.ts";
import type { InterfaceSlot, Model, Property, Requirement, ToscaFile } from "../resolve/model.ts";
import { TypeResolver } from "../resolve/type_resolver.ts";
import { exampleOf } from "./example.ts";
import type { CatalogedType, TypeSources } from "./sources.ts";
import {
  type InterfaceView,
  type RequirementView,
  type TypeDetail,
  type TypeKind,
  typeKinds,
  type TypeSummary,
  type ValueDefinition,
} from "./views.ts";

/** Lists the types of all profiles, sorted by profile, then by kind, then in source order. */
export async function listTypes(sources: TypeSources): Promise<TypeSummary[]> {
  return (await catalogOf(sources)).map(summaryOf);
}

/**
 * Describes the types that match a plain or qualified name (`org.khutulun:1.0::Process`). A plain name can match
 * several types in different profiles or of different kinds, but does not match a superseded version of a type.
 */
export async function describeTypes(
  sources: TypeSources,
  name: string,
  kind?: TypeKind,
): Promise<TypeDetail[]> {
  const all = await catalogOf(sources);
  // A profile also offers the types of the version that it supersedes.
  const successors = new Map(
    all.map(({ profile, type }) => [type.toscaFile?.supersededProfile, profile]),
  );
  const matches = all.filter(({ profile, type, kind: its }) =>
    (kind === undefined || its === kind) &&
    [type.name, `${profile}::${type.name}`, `${successors.get(profile) ?? profile}::${type.name}`]
      .includes(name)
  );
  const found = matches.filter((each) =>
    !matches.some((other) =>
      other.kind === each.kind && other.type.toscaFile?.supersededProfile === each.profile
    )
  );
  return await Promise.all(found.map(async (each) => {
    const example = await exampleOf(each, all, sources);
    return { ...detailOf(each), ...(example !== undefined && { example }) };
  }));
}

async function catalogOf({ profiles, cache }: TypeSources): Promise<CatalogedType[]> {
  const report = new Report();
  const loader = new Loader(report, profiles, cache);
  const entries = new Map<string, ToscaFile>();
  for (const { name, files, entry } of profiles) {
    const toscaFile = await loader.loadEntry(files, entry);
    if (toscaFile) entries.set(name, toscaFile);
  }
  const model = new TypeResolver(report);
  model.checks = valueChecks(model);
  const current = checkFiles(model, loader.toscaFiles, cache);
  return [...entries].sort(([a], [b]) => compareStrings(a, b))
    .flatMap(([profile, toscaFile]) =>
      typesOf(model, profile, current.get(toscaFile) ?? toscaFile)
    );
}

/** Returns the types of a profile that are visible without a namespace prefix after importing the profile. */
function typesOf(model: Model, profile: string, entry: ToscaFile): CatalogedType[] {
  const toscaFiles = new Set<ToscaFile>([entry]);
  for (const toscaFile of toscaFiles) {
    for (const each of toscaFile.imports) {
      if (each.toscaFile.profile === profile) toscaFiles.add(each.toscaFile);
    }
  }
  const kinds = Object.entries(typeKinds) as [TypeKind, typeof typeKinds[TypeKind]][];
  return kinds.flatMap(([kind, section]) =>
    [...toscaFiles].flatMap((toscaFile) =>
      [...toscaFile.definition[section]?.keys() ?? []].flatMap((name) => {
        const found = model.names.find(entry, section, name);
        const type = found?.toscaFile === toscaFile ? model.typeOf(section, found) : undefined;
        return type ? [{ kind, profile, type }] : [];
      })
    )
  );
}

function summaryOf({ kind, profile, type }: CatalogedType): TypeSummary {
  const { description } = type.definition;
  const [, parent] = type.lineage;
  return {
    kind,
    name: type.name,
    profile,
    ...(description && { description: description.value.trim() }),
    ...(parent !== undefined && { derivedFrom: parent }),
  };
}

function detailOf(cataloged: CatalogedType): TypeDetail {
  const { type } = cataloged;
  const hasInterfaces = type.section === "node_types" || type.section === "relationship_types";
  const units = type.section === "data_types" ? type.units?.multipliers.keys() : undefined;
  return {
    ...summaryOf(cataloged),
    ancestors: type.lineage.slice(1),
    properties: "properties" in type ? [...type.properties.values()].map(propertyView) : [],
    attributes: "attributes" in type ? [...type.attributes.values()].map(valueView) : [],
    capabilities: type.section === "node_types"
      ? [...type.capabilities.values()].map((each) => ({
        name: each.name,
        type: each.type?.name ?? "?",
        ...described(each),
      }))
      : [],
    requirements: type.section === "node_types"
      ? [...type.requirements.values()].map(requirementView)
      : [],
    interfaces: type.section === "interface_types"
      ? [interfaceView({ name: type.name, type, operations: type.operations })]
      : hasInterfaces
      ? [...type.interfaces.values()].map(interfaceView)
      : [],
    constraints: type.section === "data_types" ? describeClauses(type.clauses) : [],
    ...(units && { units: [...units] }),
  };
}

/** Describes a property, including whether a template must assign it. */
export function propertyView(property: Property): ValueDefinition {
  const { isRequired, default: standard, fixed } = property;
  return { ...valueView(property), required: isRequired && !standard && !fixed };
}

/** Describes a property or an attribute. */
export function valueView(property: Property): ValueDefinition {
  const { name, schema, default: standard, fixed } = property;
  return {
    name,
    type: schema ? describeSchema(schema) : "?",
    ...described(property),
    ...(standard && { default: toJson(standard.node) }),
    ...(fixed && { fixed: toJson(fixed.node) }),
    constraints: schema ? constraintsOf(schema) : [],
  };
}

export function requirementView(requirement: Requirement): RequirementView {
  const { name, node, capability, relationship, count } = requirement;
  return {
    name,
    ...described(requirement),
    ...(node && { node: node.name }),
    ...(capability && { capability: capability.name }),
    ...(relationship && { relationship: relationship.type.name }),
    min: count.min,
    ...(count.max !== Infinity && { max: count.max }),
  };
}

function interfaceView(
  { name, type, operations }: Pick<InterfaceSlot, "name" | "type" | "operations">,
): InterfaceView {
  return {
    name,
    type: type.name,
    operations: [...operations.values()].map((each) => ({ name: each.name, ...described(each) })),
  };
}

function described(
  { description }: { readonly description?: string },
): { readonly description?: string } {
  return description === undefined ? {} : { description: description.trim() };
}
