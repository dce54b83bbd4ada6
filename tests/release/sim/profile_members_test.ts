/** Compares the members of the profile with the templates that the generator writes. */
import assert from "node:assert/strict";
import { parse } from "yaml";
import { readBuiltInProfiles } from "../../../scripts/docs/reference/built_in_profiles.ts";
import { toscaFiles } from "../../laws/project/tosca.ts";
import { exclusions } from "../../laws/cases/exclusions.ts";
import { generateCase } from "../../laws/cases/generate.ts";

const seedsMax = 6_000;

/** Returns the parent of each type, and the members: types, `TYPE.PROPERTY` and `INTERFACE.OPERATION`. */
function readProfile() {
  const parents = new Map();
  const members = new Set();
  for (const [name, files] of readBuiltInProfiles()) {
    if (!name.startsWith("org.khutulun:")) continue;
    for (const bytes of files.values()) {
      const file = parse(new TextDecoder().decode(bytes));
      const types = { ...file.node_types, ...file.relationship_types, ...file.policy_types };
      for (const [type, { derived_from, properties = {} }] of Object.entries(types)) {
        if (derived_from && !derived_from.includes(":")) parents.set(type, derived_from);
        members.add(type);
        for (const property of Object.keys(properties)) members.add(`${type}.${property}`);
      }
      for (const [type, { operations }] of Object.entries(file.interface_types ?? {})) {
        for (const operation of Object.keys(operations)) members.add(`${type}.${operation}`);
      }
    }
  }
  return { parents, members };
}

/** Returns the members that a template uses. A type's property counts for the type's ancestors too. */
function membersOf(text, parents) {
  const { node_templates, policies = [] } = parse(text).service_template;
  const nodes = Object.values(node_templates);
  const relationships = nodes.flatMap(({ requirements = [] }) =>
    requirements.flatMap(Object.values)
  )
    .map(({ relationship }) => relationship);
  const lineOf = (type) => type ? [type, ...lineOf(parents.get(type))] : [];
  return [...nodes, ...relationships, ...policies.flatMap(Object.values)]
    .flatMap(({ type, properties = {}, interfaces: { standard, configure } = {} }) => [
      ...lineOf(type.replace("Managed", ""))
        .flatMap((each) => [each, ...Object.keys(properties).map((name) => `${each}.${name}`)]),
      ...Object.keys(standard?.operations ?? {}).map((name) => `Lifecycle.Standard.${name}`),
      ...Object.keys(configure?.operations ?? {}).map((name) => `Relationship.Configure.${name}`),
    ]);
}

Deno.test("each member of the profile is either generated or excluded with a reason", () => {
  const { parents, members } = readProfile();
  assert.deepEqual(Object.keys(exclusions).filter((each) => !members.has(each)), []);
  const missing = new Set(
    [...members].filter((each) => !(each in exclusions) && !(each.split(".")[0] in exclusions)),
  );
  for (let seed = 1; seed <= seedsMax && missing.size > 0; seed++) {
    const { format, nodes } = generateCase(seed);
    if (format !== "tosca") continue;
    for (const member of membersOf(toscaFiles(nodes, {})["service.yaml"], parents)) {
      assert(!(member in exclusions), `${member} is generated, and need not be excluded`);
      missing.delete(member);
    }
  }
  assert.deepEqual([...missing], [], "add these members to values.ts or to exclusions.ts");
});
