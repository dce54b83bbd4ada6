/** The reference of the built-in types, made from the same data as `type show`. */
import type { TypeDetail } from "../../../core/api/mod.ts";
import { compareStrings } from "../../../core/base/mod.ts";
import {
  BuiltInTypes,
  isKhutulunType,
  khutulunProfile,
  typeSections,
  withRealisticExample,
} from "../../../core/cli/help/mod.ts";
import { readBuiltInProfiles } from "./built_in_profiles.ts";
import { type Block, code, heading, type Page, paragraphs, terms } from "./page.ts";

const kindTitles: Readonly<Record<TypeDetail["kind"], string>> = {
  node: "Node types",
  policy: "Policy types",
  relationship: "Relationship types",
  artifact: "Artifact types",
  capability: "Capability types",
  data: "Data types",
  interface: "Interface types",
  group: "Group types",
};

/** The pages of one kind of type. */
export interface TypeGroup {
  readonly title: string;
  readonly pages: readonly Page[];
}

/** Returns an index, and a page for each type of Khutulun's profile. Other built-in profiles are only listed. */
export async function typePages(): Promise<{ index: Page; groups: TypeGroup[] }> {
  const catalog = new BuiltInTypes(readBuiltInProfiles());
  const all = (await catalog.list()).sort((a, b) => compareStrings(a.name, b.name));
  const blocks = paragraphs(
    `These are the types of the profile \`${khutulunProfile}\`. To print a type in a terminal, ` +
      "run `khutulun type show NAME -o wide`.",
    "The profile `org.khutulun:1.0` has the same types, but runs processes as root by default. To " +
      "print its version of a type, run `khutulun type show org.khutulun:1.0::NAME`.",
  );
  const groups: TypeGroup[] = [];
  for (const [kind, title] of Object.entries(kindTitles)) {
    const types: TypeDetail[] = [];
    for (const each of all) {
      // A type that both versions define has one page, for the later version.
      if (each.kind !== kind || !isKhutulunType(each) || types.at(-1)?.name === each.name) continue;
      types.push(withRealisticExample(await catalog.show(each.name, each.kind)));
    }
    if (types.length === 0) continue;
    groups.push({ title, pages: types.map(typePage) });
    const rows = types.map(({ name, description = "" }) =>
      [name, description.split(/(?<=[.]) /, 1)[0], `${name}.md`] as const
    );
    blocks.push(heading(title), ...terms("Type", rows));
  }
  for (const [profile, types] of Map.groupBy(all, (each) => each.profile)) {
    if (isKhutulunType({ profile })) continue;
    const namesOf = (kind: string) =>
      types.filter((each) => each.kind === kind).map(({ name }) => `\`${name}\``).join(", ");
    const rows = Object.keys(kindTitles).map((kind) => [kind, namesOf(kind)] as const);
    blocks.push(
      heading(`Types of ${profile}`),
      ...paragraphs(
        "This profile is also built in. To print one of its types, run " +
          `\`khutulun type show ${profile}::NAME\`.`,
      ),
      ...terms("Kind", rows.filter(([, names]) => names !== "")),
    );
  }
  return { index: { path: "types/index", title: "Types", blocks }, groups };
}

function typePage(type: TypeDetail): Page {
  const { name, kind, description, ancestors, constraints, units, example } = type;
  const parents = ancestors.map((each) => each.split("::").at(-1)).filter((each) => each !== name)
    .map((each) => `\`${each}\``).join(", ");
  const blocks: Block[] = [
    ...paragraphs(
      description,
      `Kind: ${kind} type.${parents && ` Derives from ${parents}.`}`,
      constraints.length > 0 ? `Values: ${constraints.join(", ")}.` : undefined,
      units && `Units: ${units.join(", ")}.`,
    ),
    // The generated examples of other kinds define a new type, which few users need to do.
    ...(example && (kind === "node" || kind === "policy")
      ? [heading("Example"), code("yaml", example)]
      : []),
    ...typeSections(type, true).flatMap((
      { title, rows },
    ) => [heading(title), ...terms("Name", rows)]),
  ];
  return { path: `types/${name}`, title: name, blocks };
}
