/**
 * Backward compatibility of the profile `org.khutulun:1.0`: existing templates keep their meaning when the profile
 * gains types, properties or other members.
 *
 * `tests/golden/released_names.txt` lists the names in the first release and must never change. Each line has a section
 * and a name, optionally followed by a defined or inherited member (`node_types Port properties from`).
 * `released_names_6d3d4ea0.txt` lists the names that the second release added.
 */
import { deepEqual } from "node:assert/strict";
import {
  addedAfterSecondRelease,
  firstReleaseNames,
  ownNames,
  withAllValues,
} from "../../core/clout/mod.ts";
import { compile, findProfiles, memoryFiles } from "../../core/tosca/mod.ts";
import { parseYaml, toJson } from "../../core/yaml/mod.ts";
import { readTree } from "./files.ts";

const root = new URL("../..", import.meta.url).pathname;
const folder = `${root}/profiles/org.khutulun/1.0`;

interface ProfileFile {
  readonly metadata?: { readonly "khutulun.added"?: readonly string[] };
  readonly [section: string]: unknown;
}

type Definitions = Readonly<Record<string, object | readonly object[]>>;

/** Returns a file's definitions, named like `node_types Process`. */
function definitionsOf(file: ProfileFile): (readonly [name: string, definition: Definitions])[] {
  return Object.entries(file)
    .filter(([section]) => section.endsWith("_types") || section === "functions")
    .flatMap(([section, entries]) =>
      Object.entries(entries as Record<string, Definitions>).map(([name, each]) =>
        [`${section} ${name}`, each] as const
      )
    );
}

const keynames = ["properties", "attributes", "capabilities", "requirements", "interfaces"];

/**
 * Returns a type's own and inherited members, named like `properties command`, each with the types that define the
 * member.
 */
function membersOf(all: ReadonlyMap<string, Definitions>, name: string): Map<string, string[]> {
  const type = all.get(name);
  if (!type) return new Map(); // A built-in type.
  const [section, ownName] = name.split(" ");
  const members = membersOf(all, `${section} ${type.derived_from}`);
  for (const keyname of keynames) {
    for (const member of [type[keyname] ?? []].flat().flatMap((each) => Object.keys(each))) {
      const key = `${keyname} ${member}`;
      members.set(key, [...members.get(key) ?? [], `${ownName}.${member}`]);
    }
  }
  return members;
}

Deno.test("the profile marks every name added since its first release and keeps every released name", async () => {
  const text = await Deno.readTextFile(`${root}/tests/golden/released_names.txt`);
  const released = new Set(text.trimEnd().split("\n"));
  const laterText = await Deno.readTextFile(`${root}/tests/golden/released_names_6d3d4ea0.txt`);
  const later = new Set(laterText.trimEnd().split("\n"));
  const files = new Map<string, ProfileFile>();
  for await (const { name } of Deno.readDir(folder)) {
    const { value } = parseYaml(await Deno.readTextFile(`${folder}/${name}`), name);
    files.set(name, toJson(value!) as ProfileFile);
  }
  const all = new Map([...files.values()].flatMap(definitionsOf));
  const there = new Set(all.keys());
  const gained = new Set<string>();
  for (const name of all.keys()) {
    if (!released.has(name)) gained.add(name.split(" ")[1]);
    for (const [member, marks] of membersOf(all, name)) {
      there.add(`${name} ${member}`);
      const first = [released, later].find((each) => each.has(name));
      if (!first || first.has(`${name} ${member}`)) continue;
      for (const mark of marks) gained.add(mark);
    }
  }
  for (const [name, file] of files) {
    const names = definitionsOf(file).map(([each]) => each.split(" ")[1]);
    const isIts = (each: string) =>
      names.some((name) => each === name || each.startsWith(`${name}.`));
    const itsOwn = [...gained].filter(isIts).sort();
    const added = [...file.metadata?.["khutulun.added"] ?? []].sort();
    deepEqual({ [name]: { "khutulun.added": added } }, { [name]: { "khutulun.added": itsOwn } });
  }
  deepEqual([...released, ...later].filter((each) => !there.has(each)), []);
});

const service = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 }, types.yaml ]
node_types:
  Container:
    derived_from: Workload
    requirements: [ { link: { capability: Network, relationship: Dependency } } ]
service_template:
  node_templates:
    box:
      type: Container
      properties: { image: shop }
      requirements: [ { runner: engine }, { link: lan } ]
    job: { type: Workload, properties: { image: job }, requirements: [ { runner: engine } ] }
    lan: { type: Network }
    engine: { type: Process, properties: { command: [ engine ] } }
    pages: { type: Pages, properties: { content: [ index.html ] } }
    gate: { type: Gate, properties: { command: [ gate ], fronts: 2 } }
  policies: [ { slowly: { type: Slowly, targets: [ gate ] } } ]
`;

const types = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
capability_types: { Network: {} }
node_types:
  Workload:
    properties: { image: { type: string } }
    capabilities: { net: Network }
    requirements: [ { runner: { capability: Feature, node: Process, relationship: Dependency } } ]
  Network: { capabilities: { net: Network } }
  Pages: { derived_from: Directory, properties: { content: { type: list, entry_schema: string } } }
  Gate: { derived_from: Process, properties: { fronts: { type: integer } } }
policy_types:
  Slowly: { derived_from: Update, properties: { min_uptime: { type: integer, required: false } } }
`;

Deno.test("a template whose own types shadow later profile additions compiles as in the first release, without problems", async () => {
  const { value: clout, problems } = await compile({
    files: memoryFiles(new Map([["service.yaml", service], ["types.yaml", types]])),
    entry: "service.yaml",
    profiles: findProfiles(await readTree(`${root}/profiles`), { prefix: "profiles/" }),
  });
  deepEqual(problems, []);
  const graph = [...clout!.vertexes.values()].map(withAllValues).map((
    { id, types, properties, edges },
  ) => [
    id,
    types.join(" "),
    properties.get("image") ?? properties.get("content") ?? properties.get("fronts"),
    ...edges.map(({ name, target, capability }) => `${name}: ${target}.${capability}`),
  ]);
  // The graph that the first release produced, except that Process has gained a parent type.
  deepEqual(graph, [
    ["box", "Container Workload", "shop", "runner: engine.feature", "link: lan.net"],
    ["job", "Workload", "job", "runner: engine.feature"],
    ["lan", "Network", undefined],
    ["engine", "org.khutulun:1.0::Process org.khutulun:1.0::Workload", undefined],
    ["pages", "Pages org.khutulun:1.0::Directory", ["index.html"]],
    ["gate", "Gate org.khutulun:1.0::Process org.khutulun:1.0::Workload", 2n],
  ]);
  const [{ properties }] = clout!.service.policies;
  deepEqual([...properties.keys()], ["parallel", "pause", "rollback"]);
});

/**
 * Returns the properties and attributes added since the first release, named like `node_types Directory properties
 * content`.
 */
async function gainedValues(): Promise<string[]> {
  const gained: string[] = [];
  for await (const { name } of Deno.readDir(folder)) {
    const { value } = parseYaml(await Deno.readTextFile(`${folder}/${name}`), name);
    const file = toJson(value!) as ProfileFile;
    const added = new Set(file.metadata?.["khutulun.added"]);
    for (const [type, definition] of definitionsOf(file)) {
      for (const keyname of ["properties", "attributes"]) {
        for (const member of Object.keys(definition[keyname] ?? {})) {
          if (added.has(`${type.split(" ")[1]}.${member}`)) {
            gained.push(`${type} ${keyname} ${member}`);
          }
        }
      }
    }
  }
  return gained;
}

/** For each relationship type, the name of the Process requirement that creates such a relationship. */
const requirementOf: Readonly<Record<string, string>> = {
  Connection: "connection",
  Dependency: "dependency",
  Reserves: "port",
  Uses: "directory",
};

const requiredProperties: Readonly<Record<string, object>> = {
  Backup: { to: "/backups" },
  Package: { names: { debian: "x" } },
  Process: { command: ["x"] },
};

Deno.test("a user-defined property is never mistaken for a later profile property of the same name", async () => {
  const gained = (await gainedValues()).map((each) => each.split(" "));
  const service = {
    tosca_definitions_version: "tosca_2_0",
    imports: [{ profile: "org.khutulun:1.0" }],
    ...Object.fromEntries(["node_types", "relationship_types", "policy_types"].map((section) => [
      section,
      Object.fromEntries(
        gained.flatMap(([of, type, keyname, name], at) =>
          of !== section ? [] : [[`Own${at}`, {
            derived_from: type,
            [keyname]: { [name]: { type: "string", default: "own" } },
          }]]
        ),
      ),
    ])),
    service_template: {
      node_templates: {
        port: { type: "Port" },
        directory: { type: "Directory" },
        connection: { type: "Process", properties: { command: ["x"] } },
        dependency: { type: "Process", properties: { command: ["x"] } },
        ...Object.fromEntries(gained.flatMap(([of, type], at) => {
          if (of === "node_types") {
            const properties = requiredProperties[type] ?? {};
            return [[`own${at}`, { type: `Own${at}`, properties }]];
          }
          if (of !== "relationship_types") return [];
          const requirement = { node: requirementOf[type], relationship: `Own${at}` };
          return [[`own${at}`, {
            type: "Process",
            properties: { command: ["x"] },
            requirements: [{ [requirementOf[type]]: requirement }],
          }]];
        })),
      },
      policies: gained.flatMap(([of, type], at) =>
        of === "policy_types"
          ? [{
            [`own${at}`]: {
              type: `Own${at}`,
              targets: ["dependency"],
              properties: requiredProperties[type] ?? {},
            },
          }]
          : []
      ),
    },
  };
  const { value: clout, problems } = await compile({
    files: memoryFiles(new Map([["service.yaml", JSON.stringify(service)]])),
    entry: "service.yaml",
    profiles: findProfiles(await readTree(`${root}/profiles`), { prefix: "profiles/" }),
  });
  deepEqual(problems.filter(({ severity }) => severity === "error"), []);
  for (const [at, [of, type, keyname, name]] of gained.entries()) {
    const vertex = clout!.vertexes.get(`own${at}`);
    const it = of === "node_types"
      ? vertex!
      : of === "relationship_types"
      ? vertex!.edges[0]
      : clout!.service.policies.find((each) => each.name === `own${at}`)!;
    const values = { attributes: undefined, ...it };
    const found = [values.properties.has(name), values.attributes?.has(name) ?? false];
    const told = withAllValues(values)[keyname as "properties" | "attributes"]?.get(name);
    deepEqual([type, name, ...found, [...ownNames(it)], told], [
      type,
      name,
      false,
      false,
      [name],
      "own",
    ]);
  }
});

Deno.test("the list of first-release property names matches the golden file and overlaps no added name", async () => {
  const text = await Deno.readTextFile(`${root}/tests/golden/released_names.txt`);
  const released = text.split("\n").map((each) => each.split(" "))
    .filter(([, , keyname]) => keyname === "properties" || keyname === "attributes");
  deepEqual(
    [...firstReleaseNames].sort(),
    [...new Set(released.map(([, , , name]) => name))].sort(),
  );
  // A graph of the first release has no Package node and no Backup policy.
  deepEqual((await gainedValues()).filter((each) => firstReleaseNames.has(each.split(" ")[3])), [
    "policy_types Backup properties pause",
    "node_types Package properties start",
  ]);
});

Deno.test("the list of properties added after the second release matches the profile and the golden files", async () => {
  const files = ["released_names.txt", "released_names_6d3d4ea0.txt"];
  const texts = await Promise.all(
    files.map((each) => Deno.readTextFile(`${root}/tests/golden/${each}`)),
  );
  const released = new Set(texts.join("\n").split("\n"));
  const added = (await gainedValues()).filter((each) => !released.has(each))
    .map((each) => each.split(" ")).map(([, type, , name]) => `${type}.${name}`);
  deepEqual(
    Object.entries(addedAfterSecondRelease)
      .flatMap(([type, names]) => names.map((name) => `${type}.${name}`)).sort(),
    added.sort(),
  );
});

Deno.test("with the first-release profile, a directory's user-defined property is kept separate, even without a Process node", async () => {
  const released = await Deno.readFile(`${root}/tests/golden/released_nodes.yaml`);
  const tree = await readTree(`${root}/profiles`);
  const folder = "org.khutulun/1.0";
  const entry = new TextDecoder().decode(tree.get(`${folder}/profile.yaml`));
  // Remove the files that were added after the first release, because they derive from added types.
  const without = new TextEncoder().encode(entry.replaceAll(/- (workloads|machines)\.yaml\n/g, ""));
  tree.set(`${folder}/profile.yaml`, without).set(`${folder}/nodes.yaml`, released);
  for (const name of ["workloads", "machines"]) tree.delete(`${folder}/${name}.yaml`);
  const service = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
node_types:
  Pages: { derived_from: Directory, properties: { content: { type: string, default: scratch } } }
service_template: { node_templates: { site: { type: Pages } } }
`;
  const { value: clout } = await compile({
    files: memoryFiles(new Map([["service.yaml", service]])),
    entry: "service.yaml",
    profiles: findProfiles(tree, { prefix: "profiles/" }),
  });
  const site = clout!.vertexes.get("site")!;
  deepEqual([site.properties.has("content"), [...ownNames(site)]], [false, ["content"]]);
});

Deno.test("a problem uses qualified type names if the profile and the file define types of the same name", async () => {
  const profile = `tosca_definitions_version: tosca_2_0
profile: org.example:1.0
metadata: { khutulun.added: [ Network ] }
capability_types: { Plug: {} }
relationship_types: { Plugged: {} }
node_types:
  Network: { capabilities: { plug: Plug } }
  Box: { requirements: [ { network: { capability: Plug, relationship: Plugged, node: Network } } ] }
`;
  const own = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.example:1.0 } ]
node_types: { Network: { capabilities: { plug: Plug } } }
service_template:
  node_templates:
    lan: { type: Network }
    box: { type: Box, requirements: [ { network: lan } ] }
`;
  const { problems } = await compile({
    files: memoryFiles(new Map([["own.yaml", own]])),
    entry: "own.yaml",
    profiles: [{
      name: "org.example:1.0",
      files: memoryFiles(new Map([["profile.yaml", profile]])),
      entry: "profile.yaml",
    }],
  });
  deepEqual(problems.map(({ code, fix }) => [code, fix]), [[
    "TOSCA_TARGET",
    'Name a node template of the type "org.example:1.0::Network" or of one derived from it',
  ]]);
});

Deno.test("a relationship runs the scripts of its own type or template, regardless of interfaces added to the profile", async () => {
  const service = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
interface_types: { Mine: { operations: { add_source: {} } } }
relationship_types:
  Talk: { derived_from: Connection, interfaces: { configure: { type: Mine } } }
  Grant:
    derived_from: Connection
    interfaces: { configure: { operations: { add_source: { primary: { type: Script, file: a.sh } } } } }
service_template:
  relationship_templates:
    access:
      type: Connection
      interfaces:
        configure: { operations: { add_source: { primary: { type: Script, file: b.sh } } } }
  node_templates:
    db: { type: Process, properties: { command: [ db ] } }
    web:
      type: Process
      properties: { command: [ web ] }
      requirements:
      - connection:
          node: db
          relationship:
            type: Talk
            interfaces:
              configure: { operations: { add_source: { primary: { type: Script, file: c.sh } } } }
      - connection: { node: db, relationship: Grant }
      - connection: { node: db, relationship: access }
`;
  const scripts = ["a.sh", "b.sh", "c.sh"].map((each) => [each, ""] as const);
  const { value: clout, problems } = await compile({
    files: memoryFiles(new Map([["service.yaml", service], ...scripts])),
    entry: "service.yaml",
    profiles: findProfiles(await readTree(`${root}/profiles`), { prefix: "profiles/" }),
  });
  deepEqual(problems, []);
  const found = clout!.vertexes.get("web")!.edges.map(({ interfaces }) => {
    const { types, operations } = interfaces.get("configure")!;
    return [types[0], operations.get("add_source")!.implementation?.primary];
  });
  const gained = "org.khutulun:1.0::Relationship.Configure";
  deepEqual(found, [["Mine", "c.sh"], [gained, "a.sh"], [gained, "b.sh"]]);
});
