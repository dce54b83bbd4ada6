import { deepEqual, equal, match } from "node:assert/strict";
import { readTree } from "../../../tests/tosca/files.ts";
import { compile, findProfiles, memoryFiles, validate } from "../mod.ts";

const root = new URL("../../../", import.meta.url).pathname;

/**
 * Returns the problems for a process's artifact `run`. `isNamed` sets whether the process's command refers to the
 * artifact.
 */
async function problemsOf(artifact: string, files: Record<string, string>, isNamed = true) {
  const run = isNamed ? "{ $get_artifact: [ SELF, run ] }" : "hello";
  const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    app:
      type: Process
      properties: { command: [ sh, ${run} ] }
      artifacts:
        run: { type: Script, ${artifact} }
`;
  const request = {
    files: memoryFiles(new Map([["app.yaml", template]])),
    entry: "app.yaml",
    profiles: findProfiles(await readTree(`${root}profiles`), { prefix: "profiles/" }),
    findArtifact: (path: string) => {
      const text = files[path];
      const pieces = text === undefined ? undefined : [new TextEncoder().encode(text)];
      return Promise.resolve(pieces && { pieces: () => pieces });
    },
  };
  const { problems } = await compile(request);
  deepEqual(problems, (await validate(request)).problems, "validate() and compile() say the same");
  return problems.map(({ severity, where, what, why }) => {
    const { line, column } = where!.position!;
    return `${severity} ${line}:${column} ${what}: ${why}`;
  });
}

const hello = "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824";

Deno.test("a missing artifact file is an error if a value refers to the artifact, and otherwise a warning", async () => {
  const files = { "run.sh": "hello" };
  deepEqual(await problemsOf("file: run.sh", files), []);
  const [missing, ...others] = await problemsOf("file: runn.sh", files);
  match(missing, /^error 9:36 Cannot find the file "runn.sh" of artifact "run" of node template/);
  deepEqual(others, []);
  match((await problemsOf("file: runn.sh", files, false))[0], /^warning 9:36 /);
  match(
    (await problemsOf("file: 'https://example.org/a'", files))[0],
    /^error .* was not fetched$/,
  );
  deepEqual(await problemsOf("file: 'oci://example.org/a'", files), []);
});

Deno.test("compile() verifies an artifact's checksum", async () => {
  const files = { "run.sh": "hello" };
  const summed = (sum: string, algorithm = "SHA-256") =>
    problemsOf(`file: run.sh, checksum: "${sum}", checksum_algorithm: ${algorithm}`, files);
  deepEqual(await summed(hello), []);
  deepEqual(await summed(hello.toUpperCase(), "sha256"), []);
  const [wrong] = await summed(hello.replace("2", "3"));
  match(wrong, /^error .* its checksum differs: Its SHA-256 checksum is 2cf24dba/);
  const [unknown, ...others] = await summed(hello, "crc32");
  match(unknown, /^warning .* "crc32" is not a supported checksum algorithm/);
  equal(others.length, 0);
});
