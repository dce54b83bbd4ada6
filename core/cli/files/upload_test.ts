import { createHash } from "node:crypto";
import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { zipSync } from "fflate";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import { type FakeCliOptions, runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import type { Upload } from "../../api/mod.ts";

const version = "tosca_definitions_version: tosca_2_0\n";
const types = `${version}node_types: { Disk: {} }\n`;
const template = (url: string) =>
  `${version}imports: [ "${url}" ]\nservice_template: { node_templates: { a: { type: Disk } } }\n`;

const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

/** Registers a template, and returns the contents of the uploaded files by path. */
async function register(path: string, world: FakeCliOptions) {
  const agent = fakeAgent();
  const connection = serveInMemory(agent);
  const run = await runInMemory(["template", "register", path], { ...world, connection });
  const call = agent.calls.find(([name]) => name === "packages.register");
  const upload = call?.[2] as Upload | undefined;
  const files = Object.entries(upload?.files ?? {}).map(([name, file]) => {
    const text = "digest" in file ? file.digest : decode(Uint8Array.fromBase64(file.base64));
    return [name, text] as const;
  });
  return { ...run, files: Object.fromEntries(files), entry: upload?.entry };
}

Deno.test("template register downloads remote imports, and prints their digests", async () => {
  const url = "https://example.org/types/disk.yaml";
  const world = { files: { "shop.yaml": template(url) }, web: { [url]: types } };
  const { code, stderr, files, entry } = await register("shop.yaml", world);
  equal(code, 0, stderr);
  equal(entry, "shop.yaml");
  deepEqual(files, {
    "shop.yaml": template(url),
    "fetched/https/example.org/types/disk.yaml": types,
  });
  match(
    stderr,
    /fetched https:\/\/example\.org\/types\/disk\.yaml \(\d+ bytes, sha256:[0-9a-f]{64}\)/,
  );
});

Deno.test("the script of an operation in short notation is uploaded, and an input's value is not", async () => {
  const text = `${version}service_template:
  node_templates:
    a: { interfaces: { Standard: { operations: { create: create.sh, start: { inputs: { KEY: key } } } } } }
`;
  const { files } = await register("a.yaml", {
    files: { "a.yaml": text, "create.sh": "", key: "" },
  });
  deepEqual(Object.keys(files), ["a.yaml", "create.sh"]);
});

Deno.test("template register downloads remote artifacts, and reports failed downloads", async () => {
  const named = `${version}repositories: { releases: { url: https://example.org/releases } }
service_template:
  node_templates:
    a:
      type: Disk
      artifacts:
        one: { type: File, file: "https://example.org/one.jar?v=2" }
        two: { type: File, file: two.jar, repository: releases }
        three: { type: File, file: "https://example.org/three.jar" }
        four: { type: File, file: "oci://example.org/four" }
`;
  const web = {
    "https://example.org/one.jar?v=2": "one",
    "https://example.org/releases/two.jar": "two",
  };
  const { stderr, files } = await register("shop.yaml", { files: { "shop.yaml": named }, web });
  deepEqual(files, {
    "shop.yaml": named,
    "fetched/https/example.org/one.jar%3Fv%3D2": "one",
    "fetched/https/example.org/releases/two.jar": "two",
  });
  match(stderr, /cannot fetch https:\/\/example\.org\/three\.jar: /);
  equal(stderr.match(/cannot fetch/g)?.length, 1);
});

Deno.test("template register accepts a URL, and downloads its relative imports", async () => {
  const at = "http://example.org/a/shop.yaml";
  const web = { [at]: template("../b/types.yaml"), "http://example.org/b/types.yaml": types };
  const { code, stderr, files, entry } = await register(at, { web });
  equal(code, 0, stderr);
  equal(entry, "fetched/http/example.org/a/shop.yaml");
  deepEqual(Object.keys(files), [entry, "fetched/http/example.org/b/types.yaml"]);
});

Deno.test("template register accepts a remote archive, and a folder with the layout of an archive", async () => {
  const meta = "CSAR-Version: 2.0\nEntry-Definitions: defs/shop.yaml\n";
  const texts = {
    "TOSCA.meta": meta,
    "defs/shop.yaml": template("types.yaml"),
    "defs/types.yaml": types,
  };
  const bytes = zipSync(
    Object.fromEntries(
      Object.entries(texts).map(([name, text]) => [name, new TextEncoder().encode(text)]),
    ),
  );
  const url = "https://example.org/shop.csar";
  const files = Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [`shop/${name}`, text]),
  );
  for (const [path, world] of [[url, { web: { [url]: bytes } }], ["shop", { files }]] as const) {
    const found = await register(path, world);
    equal(found.code, 0, found.stderr);
    equal(found.entry, "defs/shop.yaml");
    deepEqual(found.files, texts);
  }
});

Deno.test("tosca validate downloads remote imports, and reports why a download failed", async () => {
  const url = "https://example.org/types.yaml";
  const files = { "shop.yaml": template(url) };
  const good = await runInMemory(["tosca", "validate", "shop.yaml"], {
    files,
    web: { [url]: types },
  });
  equal(good.code, 0, good.stderr);
  match(good.stdout, /is valid: 2 files/);
  const bad = await runInMemory(["tosca", "validate", "shop.yaml"], { files });
  notEqual(bad.code, 0, bad.stderr);
  match(bad.stderr, /TOSCA_IMPORT_NOT_FOUND/);
  match(bad.stderr, /why: {2}The network is unreachable/);
  const none = await runInMemory(["tosca", "validate", url], {});
  match(none.stderr, /Cannot fetch "https:\/\/example\.org\/types\.yaml"/);
  const whole = await runInMemory(["tosca", "validate", "https://example.org/a/shop.yaml"], {
    web: { [url]: types, "https://example.org/a/shop.yaml": template("../types.yaml") },
  });
  equal(whole.code, 0, whole.stderr);
});

Deno.test("template register and tosca validate resolve a leading slash against the root of a remote repository", async () => {
  const root = "https://example.org/lib";
  const text = template("first.yaml").replace(
    "imports:",
    `repositories: { lib: "${root}" }\nimports:`,
  ).replace(/imports:.*/, "imports: [ { url: a/first.yaml, repository: lib } ]");
  const world = {
    files: { "shop.yaml": text },
    web: {
      [`${root}/a/first.yaml`]:
        "tosca_definitions_version: tosca_2_0\nimports: [ /b/types.yaml ]\n",
      [`${root}/b/types.yaml`]: types,
    },
  };
  const valid = await runInMemory(["tosca", "validate", "shop.yaml"], world);
  equal(valid.code, 0, valid.stderr);
  const { files, code, stderr } = await register("shop.yaml", world);
  equal(code, 0, stderr);
  deepEqual(Object.keys(files).sort(), [
    "fetched/https/example.org/lib/a/first.yaml",
    "fetched/https/example.org/lib/b/types.yaml",
    "shop.yaml",
  ]);
});

Deno.test("template register sends a file that is too large for one request beforehand, in chunks", async () => {
  const megabyte = 1024 * 1024;
  const url = "https://example.org/app.jar";
  const named = `${version}service_template:
  node_templates: { a: { type: Disk, artifacts: { jar: { type: File, file: "${url}" } } } }
`;
  const jar = new Uint8Array(65 * megabyte);
  const parts: [offset: number, bytes: number][] = [];
  const agent = fakeAgent({
    packages: {
      takePart: ({ offset, bytes, sizeBytes }) => {
        equal(sizeBytes, jar.length);
        parts.push([offset, bytes.length]);
        return Promise.resolve(offset + bytes.length);
      },
    },
  });
  const world = { files: { "shop.yaml": named }, web: { [url]: jar } };
  const connection = serveInMemory(agent);
  const run = await runInMemory(["template", "register", "shop.yaml"], { ...world, connection });
  equal(run.code, 0, run.stderr);
  match(run.stderr, /^send fetched\/https\/example\.org\/app\.jar \(68 MB\)$/m);
  deepEqual(parts.slice(0, 3), [[0, 0], [0, 4 * megabyte], [4 * megabyte, 4 * megabyte]]);
  deepEqual(parts.at(-1), [64 * megabyte, megabyte]);
  const { files } = agent.calls.find(([name]) => name === "packages.register")![2] as Upload;
  const file = files["fetched/https/example.org/app.jar"];
  equal(
    "digest" in file && file.digest,
    `sha256:${createHash("sha256").update(jar).digest("hex")}`,
  );
});
