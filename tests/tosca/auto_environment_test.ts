/** Tests the variables and references of the property `auto_environment`. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { type GraphCall, type Value, valueToJson } from "../../core/clout/mod.ts";
import {
  compile,
  evaluateValue,
  findProfiles,
  memoryFiles,
  validate,
} from "../../core/tosca/mod.ts";
import { readBuiltInProfiles } from "../../scripts/docs/reference/built_in_profiles.ts";

const profiles = [...readBuiltInProfiles()].flatMap(([name, files]) =>
  findProfiles(files, { prefix: `${name}/` })
);

interface Template {
  readonly type?: string;
  readonly properties?: string;
  readonly requirements?: string;
  readonly flag?: string;
  readonly nodes?: string;
  readonly inputs?: string;
  readonly types?: string;
}

const propertiesLine = 8;
const requirementsLine = 9;

function request(template: Template) {
  const { type = "Process", properties = "command: [app]", requirements = "" } = template;
  const { flag = "auto_environment: true,", nodes = "", inputs = "", types = "" } = template;
  const text = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:
  inputs: { ${inputs} }
  node_templates:
    app:
      type: ${type}
      properties: { ${flag} ${properties} }
      requirements: [ ${requirements} ]
    http: { type: Port }
    admin: { type: Port }
    sql: { type: Port }
    data: { type: Directory }
    db: { type: Process, properties: { command: [db] }, requirements: [ port: sql ] }
    ${nodes}
node_types: { ${types} }
`;
  return { files: memoryFiles(new Map([["app.yaml", text]])), entry: "app.yaml", profiles };
}

/** Returns each attribute's own path as its value, so that a test sees which attribute a variable reads. */
function read({ path: { vertex, edge }, name }: GraphCall): Value {
  const owner = edge ? `${edge.name}${edge.index}` : vertex;
  return name === "endpoints" ? [`${owner}.first`, `${owner}.second`] : `${owner}.${name}`;
}

async function vertexOf(template: Template, inputs: JsonObject = {}) {
  const { value, problems } = await compile({ ...request(template), inputs });
  deepEqual(problems, []);
  return value!.vertexes.get("app")!;
}

async function propertiesOf(template: Template, inputs: JsonObject = {}): Promise<JsonObject> {
  const result = evaluateValue((await vertexOf(template, inputs)).properties, { read });
  ok("value" in result, JSON.stringify(result));
  return valueToJson(result.value) as JsonObject;
}

async function onlyProblem(template: Template) {
  const { problems } = await compile(request(template));
  equal(problems.length, 1, JSON.stringify(problems));
  return problems[0];
}

Deno.test("a process gets variables for its ports, directories and connections", async () => {
  const { environment } = await propertiesOf({
    requirements: "port: http, port: admin, directory: data, connection: db, dependency: db",
  });
  deepEqual(environment, {
    PORT: "http.port",
    HTTP_PORT: "http.port",
    ADMIN_PORT: "admin.port",
    DATA_DIR: "data.path",
    DB_HOST: "connection0.address",
    DB_PORT: "connection0.port",
    DB_ENDPOINT: "connection0.first",
  });
});

Deno.test("replicas, certificates, port names, indexes and special characters determine the names", async () => {
  const namesOf = async (requirements: string, nodes = "") =>
    Object.keys((await propertiesOf({ requirements, nodes })).environment!).join(" ");
  const other = (name: string, count = 1) =>
    `${name}: { type: Process, count: ${count}, properties: { command: [x] } }`;
  equal(
    await namesOf("connection: { node: db, relationship: TrustedConnections }"),
    "DB_HOST DB_PORT DB_ENDPOINT DB_ENDPOINTS DB_CERT_FILE DB_KEY_FILE DB_CA_FILE",
  );
  equal(
    await namesOf(
      "watch: db, watch: { node: db, relationship: { properties: { port_name: sql } } }",
    ),
    "DB_ENDPOINTS DB_SQL_ENDPOINTS",
  );
  equal(await namesOf("watch: 2nd-db", other("2nd-db")), "_2ND_DB_ENDPOINTS");
  equal(await namesOf("watch: [kv, 1]", other("kv", 2)), "KV_ENDPOINTS");
  equal(
    await namesOf("watch: [kv, 1], watch: [kv, 0]", other("kv", 2)),
    "KV_1_ENDPOINTS KV_0_ENDPOINTS",
  );
  const { environment } = await propertiesOf({
    requirements: "connection: { node: db, relationship: Connections }, watch: db",
  });
  equal((environment as JsonObject).DB_ENDPOINTS, "connection0.first,connection0.second");
});

Deno.test("ports and paths are those that the program sees", async () => {
  const requirements = "port: { node: http, relationship: { properties: { inside: 80 } } }, " +
    "directory: { node: data, relationship: { properties: { inside: /data } } }";
  const seenBy = async (template: Template) =>
    (await propertiesOf({ requirements, ...template })).environment;
  deepEqual(await seenBy({ type: "Container" }), {
    PORT: "80",
    HTTP_PORT: "80",
    DATA_DIR: "/data",
  });
  deepEqual(await seenBy({ type: "Container", properties: "host_network: true" }), {
    PORT: "http.port",
    HTTP_PORT: "http.port",
    DATA_DIR: "/data",
  });
  deepEqual(await seenBy({}), { PORT: "http.port", HTTP_PORT: "http.port", DATA_DIR: "data.path" });
  const nodes = `box: { type: Container, requirements: [ ${requirements}, connection: db ] }`;
  deepEqual(await seenBy({ requirements: "inside: box", nodes }), {
    HTTP_PORT: "80",
    DATA_DIR: "/data",
  });
});

Deno.test("the short form compiles to the same values as the long expressions", async () => {
  const requirements = "port: http, connection: db";
  const port = "{ $text: [ { $get_attribute: [ http, port ] } ] }";
  const connection = (rest: string) =>
    `{ $get_attribute: [ SELF, RELATIONSHIP, connection, ${rest} ] }`;
  const short = await vertexOf({ requirements, properties: 'command: [app, "{{PORT}}"]' });
  const long = await vertexOf({
    requirements,
    flag: "",
    properties: `command: [app, ${port}], environment: { PORT: ${port}, HTTP_PORT: ${port}, ` +
      `DB_HOST: ${connection("address")}, DB_PORT: { $text: [ ${connection("port")} ] }, ` +
      `DB_ENDPOINT: ${connection("endpoints, 0")} }`,
  });
  deepEqual([short.properties, short.attributes], [long.properties, long.attributes]);
});

Deno.test("references are expanded in the template's strings, but not in inputs, escapes and shell syntax", async () => {
  const found = await propertiesOf({
    type: "Container",
    inputs: "word: { type: string }",
    requirements: "port: http, directory: data, connection: db",
    properties: 'entrypoint: ["{{DATA_DIR}}/run"], working_directory: "{{ DATA_DIR }}", ' +
      'command: ["-p={{PORT}}", "{{!PORT}} {{!!PORT}} ${PORT} {{.Id}}", "{{URL}}"], ' +
      'environment: { URL: { $concat: [ { $get_input: word }, "@{{DB_HOST}}:{{DB_PORT}}" ] } }',
  }, { word: "{{PORT}}" });
  deepEqual([found.entrypoint, found.working_directory], [["data.path/run"], "data.path"]);
  deepEqual(found.command, [
    "-p=http.port",
    "{{PORT}} {{!PORT}} ${PORT} {{.Id}}",
    "{{PORT}}@connection0.address:connection0.port",
  ]);
});

Deno.test("explicit variables and secrets win, also in references", async () => {
  const found = await propertiesOf({
    requirements: "port: http, directory: data",
    properties: 'command: [app, "{{PORT}}", "{{DATA_DIR}}"], secret_values: { HTTP_PORT: port }, ' +
      'environment: { PORT: "80", DATA_DIR: "{{DATA_DIR}}/{{PORT}}" }',
  });
  deepEqual(found.environment, { PORT: "80", DATA_DIR: "data.path/80" });
  deepEqual(found.command, ["app", "80", "data.path/80"]);
});

Deno.test("without the profile's property, nothing is added or expanded", async () => {
  const types =
    "Mine: { derived_from: Process, properties: { auto_environment: { type: boolean } } }";
  const rest = { requirements: "port: http", properties: 'command: ["{{PORT}}"]' };
  for (
    const each of [{ flag: "" }, { flag: "auto_environment: false," }, { type: "Mine", types }]
  ) {
    const found = await propertiesOf({ ...rest, ...each });
    deepEqual([found.command, found.environment], [["{{PORT}}"], {}]);
    ok(!("auto_environment" in found));
  }
});

Deno.test("a derived type can turn the property on, and use references in its defaults", async () => {
  const types = "Web: { derived_from: Process, properties: " +
    '{ auto_environment: true, command: { default: [web, "{{PORT}}"] } } }';
  const template = { type: "Web", types, flag: "", properties: "", requirements: "port: http" };
  deepEqual((await propertiesOf(template)).command, ["web", "http.port"]);
});

Deno.test("an invalid reference is reported at its line, with a fix", async () => {
  const cases: [properties: string, fix: RegExp][] = [
    ['command: [app, "{{DB_HOTS}}"]', /Did you mean \{\{DB_HOST\}\}\?.*\{\{!DB_HOTS\}\}/],
    ['command: [app, "{{db_host}}"]', /Did you mean \{\{DB_HOST\}\}/],
    ['command: [app], environment: { A: "{{DB_PORT}}", DB_PORT: "1" }', /Move DB_PORT above/],
    ['command: [app], environment: { A: "{{A}}" }', /Add the missing/],
    ['command: [app, "{{KEY}}"], secrets: { KEY: key }', /Read the variable in the program/],
  ];
  for (const [properties, fix] of cases) {
    const template = { properties, requirements: "connection: db" };
    const found = await onlyProblem(template);
    deepEqual([found.code, found.where?.position?.line], ["TOSCA_VARIABLE", propertiesLine]);
    match(found.fix!, fix);
    deepEqual((await validate(request(template))).problems, [found]);
  }
});

Deno.test("a reference without quotes gets the quotes as its fix", async () => {
  const found = await onlyProblem({
    properties: "command: [app, {{PORT}}]",
    requirements: "port: http",
  });
  equal(found.fix, 'Write "{{PORT}}"');
});

Deno.test("two nodes that map to one variable are refused", async () => {
  const found = await onlyProblem({
    requirements: "connection: db, connection: DB",
    nodes: "DB: { type: Process, properties: { command: [db] } }",
  });
  deepEqual([found.code, found.where?.position?.line], ["TOSCA_VARIABLE", requirementsLine]);
  match(found.why!, /"db".*"DB"/);
});

Deno.test("a missing input or a misspelt target causes no error about a reference", async () => {
  const properties = 'command: [app, "{{DB_HOST}}"]';
  const misspelt = await onlyProblem({ properties, requirements: "connection: bd" });
  equal(misspelt.code, "TOSCA_TARGET");
  const templates: Template[] = [
    {
      inputs: "index: { type: integer }",
      requirements: "connection: { node: [db, { $get_input: index }] }",
      properties,
    },
    {
      inputs: "all: { type: map, entry_schema: string }",
      properties: `${properties}, environment: { $get_input: all }`,
    },
  ];
  for (const each of templates) deepEqual((await validate(request(each))).problems, []);
});

Deno.test("an environment whose names are known only at run time is refused", async () => {
  const properties = "command: [app], environment: { $get_attribute: [db, outputs] }";
  equal((await onlyProblem({ properties })).code, "TOSCA_VARIABLE");
});

Deno.test("references that double a value again and again reach a limit", async () => {
  const entries = Array.from({ length: 60 }, (_, at) => `V${at + 1}: "{{V${at}}}{{V${at}}}"`);
  const properties = `command: [app], environment: { V0: "{{PORT}}", ${entries.join(", ")} }`;
  equal((await onlyProblem({ properties, requirements: "port: http" })).code, "TOSCA_LIMIT");
});
