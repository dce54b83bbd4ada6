import assert from "node:assert/strict";
import { findProfiles, memoryFiles } from "../resolve/source_files.ts";
import { validate } from "../compile/run.ts";
import { describeTypes, listTypes } from "./catalog.ts";

const own = new URL("../../../profiles/org.khutulun/1.0/", import.meta.url);

/** A profile whose types have required properties and requirements that generated examples must satisfy. */
const acme = `
tosca_definitions_version: tosca_2_0
profile: org.acme:2.1
imports:
- { profile: "org.khutulun:1.0", namespace: khutulun }
data_types:
  Colour: { derived_from: string, validation: { $matches: [ $value, "^[A-Z]+$" ] } }
  Place: { properties: { row: { type: integer }, note: { type: string, required: false } } }
capability_types:
  Power: { properties: { volts: { type: integer, validation: { $greater_than: [ $value, 11 ] } } } }
relationship_types:
  Plugged: {}
interface_types:
  Life: { operations: { begin: { description: Begins it. } } }
node_types:
  Plant: { capabilities: { power: Power } }
  Lamp:
    derived_from: khutulun:Process
    description: Gives light.
    properties:
      colour: { type: Colour, description: Of its light. }
      places: { type: list, entry_schema: Place, validation: { $greater_or_equal: [ { $length: [ $value ] }, 2 ] } }
      share: { type: float, validation: { $and: [ { $greater_than: [ $value, 0.0 ] }, { $less_or_equal: [ $value, 1.0 ] } ] } }
      command: [ lamp ]
    interfaces: { life: { type: Life } }
    requirements:
    - power: { capability: Power, relationship: Plugged, count_range: [ 1, 2 ], description: Where it is plugged in. }
policy_types:
  Dim: { targets: [ Lamp ] }
group_types:
  Row: { members: [ Lamp ] }
`;

async function sources() {
  const files = new Map<string, Uint8Array>([["acme.yaml", new TextEncoder().encode(acme)]]);
  for await (const { name } of Deno.readDir(own)) {
    files.set(`own/${name}`, await Deno.readFile(new URL(name, own)));
  }
  return { profiles: findProfiles(files) };
}

Deno.test("listTypes() lists the types of each profile by their unqualified names", async () => {
  const types = await listTypes(await sources());
  const named = (kind: string, profile: string) =>
    types.filter((each) => each.kind === kind && each.profile === profile).map(({ name }) => name);
  const first = named("node", "org.khutulun:1.0").slice(0, 5);
  assert.deepEqual(first, ["Certificate", "Process", "Unit", "Port", "Directory"]);
  assert.deepEqual(named("node", "org.acme:2.1"), ["Plant", "Lamp"]);
  const lamp = types.find(({ name }) => name === "Lamp");
  assert.deepEqual([lamp?.description, lamp?.derivedFrom], [
    "Gives light.",
    "org.khutulun:1.0::Process",
  ]);
});

Deno.test("describeTypes() generates a valid example for every type", async () => {
  const all = await sources();
  for (const { kind, profile, name } of await listTypes(all)) {
    const [{ example }] = await describeTypes(all, `${profile}::${name}`, kind);
    assert(example, `${kind} type ${name} of ${profile}`);
    const files = memoryFiles(new Map([["one.yaml", example]]));
    const { problems } = await validate({ ...all, files, entry: "one.yaml" });
    assert.deepEqual(problems, [], example);
    assert.ok(example.includes(name), example);
  }
});

Deno.test("the generated example of a Container sets an image", async () => {
  const [{ example }] = await describeTypes(await sources(), "Container");
  assert.match(example ?? "", /^ +image: ./m);
});

Deno.test("describeTypes() lists a type's own properties before its inherited properties", async () => {
  const all = await sources();
  const names = async (type: string) =>
    (await describeTypes(all, type))[0].properties.map(({ name }) => name);
  const process = await names("Process");
  assert.deepEqual(process.slice(0, 3), ["command", "environment", "secrets"]);
  const own = process.slice(0, process.indexOf("secret_values"));
  const inherited = (await names("Workload")).filter((each) => !own.includes(each));
  assert.deepEqual(process.slice(own.length), inherited);
  assert.deepEqual((await names("Lamp")).slice(0, 5), [
    "colour",
    "places",
    "share",
    "command",
    "environment",
  ]);
});

Deno.test("describeTypes() describes own and inherited members, with constraints in English", async () => {
  const [lamp] = await describeTypes(await sources(), "Lamp");
  const property = (name: string) => lamp.properties.find((each) => each.name === name);
  assert.deepEqual(property("colour"), {
    name: "colour",
    type: "Colour",
    description: "Of its light.",
    required: true,
    constraints: ["matching ^[A-Z]+$"],
  });
  assert.deepEqual(property("places")?.constraints, ["length at least 2"]);
  assert.deepEqual(property("share")?.constraints, ["more than 0.0", "at most 1.0"]);
  assert.deepEqual([property("command")?.required, property("command")?.fixed], [false, ["lamp"]]);
  assert.deepEqual(property("restart")?.default, "on-failure");
  assert.deepEqual(property("restart")?.constraints, ["one of always, on-failure, no"]);
  assert.deepEqual(lamp.requirements.at(-1), {
    name: "power",
    description: "Where it is plugged in.",
    capability: "Power",
    relationship: "Plugged",
    min: 1,
    max: 2,
  });
  assert.deepEqual(lamp.interfaces.filter(({ name }) => name === "life"), [{
    name: "life",
    type: "Life",
    operations: [{ name: "begin", description: "Begins it." }],
  }]);
});
