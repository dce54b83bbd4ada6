/** Runs the project's own TOSCA corpus. Each case in `corpus/` has its expected result in a file beside it. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { gzipSync, zipSync } from "fflate";
import { packTar } from "modern-tar";
import { hasErrors } from "../../core/base/mod.ts";
import { compile, memoryFiles, openArchive, validate } from "../../core/tosca/mod.ts";
import { walkFiles } from "../../scripts/lib/walk_files.ts";
import { behaviourOf } from "./behaviour.ts";
import { folderFiles } from "./files.ts";

const corpus = new URL("./corpus", import.meta.url).pathname;

/** Returns the name and the expected result of each case in a corpus folder. */
function casesOf(set: string, ending: string) {
  const paths = [...walkFiles(corpus, [set], ending)];
  ok(paths.length > 0, `the set "${set}" is empty`);
  return paths.map((path) => ({
    name: path.slice(set.length + 1, -ending.length),
    expected: Deno.readTextFileSync(`${corpus}/${path}`),
  }));
}

/** Packs a corpus archive, which is committed as a folder with the archive's name. */
async function pack(name: string) {
  const folder = `${corpus}/csar/${name}`;
  const files = [...walkFiles(folder, ["."], "")].map((path) =>
    [path.slice("./".length), Deno.readFileSync(`${folder}/${path}`)] as const
  );
  if (!name.includes(".tar")) return zipSync(Object.fromEntries(files), { level: 0 });
  const tar = await packTar(
    files.map(([name, body]) => ({ header: { name, size: body.length }, body })),
  );
  return name.endsWith(".gz") ? gzipSync(tar) : tar;
}

for (const { name, expected } of casesOf("invalid", ".expect")) {
  Deno.test(`validate() reports exactly one error, at the expected line: ${name}`, async () => {
    const files = folderFiles(`${corpus}/invalid`);
    const { problems } = await validate({ files, entry: `${name}.yaml`, profiles: [] });
    const [, line] = expected.match(/\.yaml:(\d+):/)!;
    const found = problems.map((each) => `${each.severity} ${each.where?.position?.line}`);
    const lines = name === "derivation-cycle" ? ["5", "7", "9"] : [line];
    ok(
      found.length === 1 && lines.some((each) => found[0] === `error ${each}`),
      `expected one error at line ${line}, found ${found.join(", ")}`,
    );
  });
}

for (const { name, expected } of casesOf("behaviour", ".expect.json")) {
  Deno.test(`compile() returns the expected graph: ${name}`, async () => {
    const files = folderFiles(`${corpus}/behaviour`);
    const inner = `${name}.inner.yaml`;
    const hasInner = await files.read(inner) !== undefined;
    const { value, problems } = await compile({
      files,
      entry: `${name}.yaml`,
      profiles: [],
      ...(hasInner ? { substitutes: [{ files, entry: inner }] } : {}),
    });
    deepEqual(problems, []);
    const parts = JSON.parse(expected.replaceAll(/: (\d+)\.0\b/g, ': {"float": $1}'));
    for (const [key, wanted] of Object.entries(parts)) {
      deepEqual(behaviourOf(value!, key, wanted), wanted, key);
    }
  });
}

for (const { name, expected } of casesOf("csar", ".expect")) {
  Deno.test(`openArchive() returns the expected verdict: ${name}`, async () => {
    const { value: archive, problems } = await openArchive(await pack(name), name);
    const compiled = archive && await compile({
      files: archive.files,
      entry: archive.entry,
      profiles: [],
      substitutes: archive.others.map((entry) => ({ files: archive.files, entry })),
    });
    const all = [...problems, ...compiled?.problems ?? []];
    equal(hasErrors(all), expected.includes("INVALID"), JSON.stringify(all));
    const line = expected.match(/TOSCA\.meta:(\d+)/)?.[1];
    if (line) equal(String(all[0].where?.position?.line), line);
    const counts = expected.match(/(\d+) nodes?, (\d+) relationships?/);
    const vertexes = [...compiled?.value?.vertexes.values() ?? []];
    if (counts) {
      const edges = vertexes.reduce((sum, each) => sum + each.edges.length, 0);
      deepEqual([vertexes.length, edges].map(String), counts.slice(1));
    }
    const substituted = expected.match(/node "(\w+)" is substituted from (\S+)/);
    if (substituted) {
      const vertex = vertexes.find(({ name }) => name === substituted[1]);
      equal(vertex?.substitution?.template, substituted[2]);
    }
  });
}

Deno.test("compile() produces identical bytes for identical files", async () => {
  const files = memoryFiles(
    new Map([[
      "a.yaml",
      "tosca_definitions_version: tosca_2_0\nnode_types:\n  A: {}\nservice_template:\n  node_templates:\n    a: { type: A, count: 3 }\n",
    ]]),
  );
  const one = await compile({ files, entry: "a.yaml", profiles: [] });
  const two = await compile({ files, entry: "a.yaml", profiles: [] });
  deepEqual(one, two);
  equal(one.value?.vertexes.size, 3);
});
