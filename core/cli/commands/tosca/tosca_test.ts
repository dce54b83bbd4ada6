import { equal, match } from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";

const template = `tosca_definitions_version: tosca_2_0
data_types: { Time: { derived_from: scalar, units: { s: 1 } } }
node_types: { Clock: { properties: { step: { type: Time, default: 1 s }, name: { type: string } } } }
service_template:
  node_templates:
    clock: { type: Clock, properties: { name: big } }
`;
const files = { "clock.yaml": template };

Deno.test("tosca validate and compile read a template from stdin, with imports from the working directory", async () => {
  const piped = await runInMemory(["tosca", "validate", "-"], { stdin: template });
  equal(piped.code, 0, piped.stderr);
  match(piped.stdout, /^standard input is valid: 1 file, 1 node/);
  const importing = template.replace("data_types", "imports: [ more.yaml ]\ndata_types")
    .replace("type: Clock,", "type: Other,");
  const wrong = await runInMemory(["tosca", "compile", "-"], {
    stdin: importing,
    files: { "more.yaml": "tosca_definitions_version: tosca_2_0\nnode_types: { Others: {} }\n" },
  });
  equal(wrong.code, 3);
  match(wrong.stderr, /standard input:7:20: TOSCA_TYPE_UNKNOWN[^]*Did you mean "Others"\?/);
});

Deno.test("tosca explain shows each value with its origin, and suggests a name for a misspelt node template", async () => {
  const shown = await runInMemory(["tosca", "explain", "clock.yaml", "clock"], { files });
  match(shown.stdout, /properties\.step = 1\.0 s\n {4}default, clock\.yaml:3:67/);
  const misspelt = await runInMemory(["tosca", "explain", "clock.yaml", "clokc"], { files });
  equal(misspelt.code, 3);
  match(misspelt.stderr, /fix: {2}Did you mean "clock"\?/);
});

Deno.test("tosca validate reports a missing file, and omits the source excerpt for a very large file", async () => {
  const missing = await runInMemory(["tosca", "validate", "clokc.yaml"], { files });
  match(missing.stderr, /Cannot read "clokc\.yaml": there is no such file or folder/);
  const large = `${template}# ${"x".repeat(9_000_000)}\nnode_typs: {}\n`;
  const found = await runInMemory(["tosca", "validate", "large.yaml"], {
    files: { "large.yaml": large },
  });
  match(found.stderr, /large\.yaml:8:1: TOSCA_KEYNAME_UNKNOWN\n {2}what:/);
});

const lamps = `tosca_definitions_version: tosca_2_0
profile: org.acme:1.0
node_types: { Lamp: { properties: { watts: { type: integer } } } }
`;
const lit = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.acme:1.0" } ]
service_template: { node_templates: { lamp: { type: Lamp, properties: { watts: 5 } } } }
`;

Deno.test("tosca commands use the cluster's registered profiles if an agent is reachable", async () => {
  const files = { "lit.yaml": lit };
  const agent = fakeAgent({
    packages: {
      profiles: () =>
        Promise.resolve([{
          name: "org.acme:1.0",
          files: { "profile.yaml": new TextEncoder().encode(lamps).toBase64() },
        }]),
    },
  });
  const connection = serveInMemory(agent);
  for (const command of ["validate lit.yaml", "compile lit.yaml", "explain lit.yaml lamp"]) {
    const found = await runInMemory(["tosca", ...command.split(" ")], { files, connection });
    equal(found.code, 0, found.stderr);
  }
  const without = serveInMemory(fakeAgent());
  const alone = await runInMemory(["tosca", "validate", "lit.yaml"], {
    files,
    connection: without,
  });
  equal(alone.code, 3);
  match(alone.stderr, /TOSCA_PROFILE_UNKNOWN/);
});

Deno.test("tosca compile reports an invalid input at its position in the inputs file", async () => {
  const template = `tosca_definitions_version: tosca_2_0
service_template:
  inputs: { release: { type: string }, ports: { type: list, entry_schema: integer, default: [] } }
  node_templates: {}
`;
  const compile = async (inputs: string, ...more: string[]) => {
    const files = { "a.yaml": template, "in.yaml": inputs };
    const line = ["tosca", "compile", "a.yaml", "--inputs", "in.yaml", ...more];
    return (await runInMemory(line, { files })).stderr;
  };
  match(await compile("# of today\nrelease: 0.10\n"), /^in\.yaml:2:10: [^]*Write "0\.10"\n/);
  match(await compile("release: a\nports: [ 1, x ]\n"), /^in\.yaml:2:13: TOSCA_VALUE_TYPE/);
  match(await compile("releas: a\n", "-i", "release=b"), /^in\.yaml:1:1: [^]*"release"\?/);
  equal(await compile("release: 0.10\n", "-i", "release=0.10"), "");
  const wide = await runInMemory(["tosca", "compile", "a.yaml", "--inputs", "in.yaml"], {
    files: { "a.yaml": template },
    bytes: { "in.yaml": new Uint8Array([0xff, 0xfe, 0x61, 0]) },
  });
  match(wide.stderr, /why: {2}It is UTF-16, not UTF-8\n {2}fix: {2}Save it as UTF-8\n/);
});
