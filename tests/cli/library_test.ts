/** Tests the templates of `library/`, and the commands that accept `library/NAME`. */
import assert from "node:assert/strict";
import { readEmbedded, readExample, readLibrary } from "../../core/platform/embedded/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { type FakeCliOptions, runInMemory } from "../support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../support/fake_agent.ts";

const root = new URL("../../", import.meta.url);
const library = await readLibrary(root);
const { profiles } = await readEmbedded(root);

/** Runs a command with the real library and profiles. There is no agent unless `world` has a connection. */
function run(line: string, world: FakeCliOptions = {}) {
  return runInMemory(line.split(" "), {
    library: () => Promise.resolve(library),
    profiles: () => Promise.resolve(profiles),
    ...world,
  });
}

for (const [name, files] of library) {
  Deno.test(`library/${name} is valid, imports profile 1.1, and describes itself and every input`, async () => {
    const { problems } = JSON.parse((await run(`tosca validate library/${name} -o json`)).stdout);
    assert.deepEqual(problems, []);
    assert.match(
      new TextDecoder().decode(files.get("service.yaml")),
      /profile: org\.khutulun:1\.1/,
    );
    const shown = JSON.parse((await run(`template show library/${name} -o json`)).stdout);
    const described: { name: string; description: string }[] = [shown, ...shown.inputs];
    assert.deepEqual(described.filter((each) => !each.description).map((each) => each.name), []);
  });
}

Deno.test("template list shows the library in its table, and keeps it out of the formats for scripts", async () => {
  const connection = serveInMemory(fakeAgent());
  assert.match((await run("template list", { connection })).stdout, /^library\/registry +A con/m);
  for (const format of ["json", "name"]) {
    const { code, stdout } = await run(`template list -o ${format}`, { connection });
    assert.deepEqual([code, stdout.includes("library/")], [0, false]);
  }
  const names = [...library.keys()].map((name) => `library/${name}\n`).join("");
  assert.equal((await run("template list --library -o name")).stdout, names);
});

Deno.test("template show prints the inputs of a library template, and the command that deploys it", async () => {
  const { stdout } = await run("template show library/registry");
  assert.match(stdout, /name \(string, required\).*port \(PortNumber, default: 5000\)/s);
  assert.match(stdout, /service deploy registry library\/registry -i name=NAME\n/);
});

Deno.test("template copy writes all files, or none if one of them exists", async () => {
  const { written } = await run("template copy registry mine");
  const files = [...library.get("registry")!];
  assert.deepEqual(
    [...written],
    files.map(([path, bytes]) => [`mine/${path}`, new TextDecoder().decode(bytes)]),
  );
  const second = await run("template copy library/registry mine", {
    files: { "mine/start.sh": "" },
  });
  assert.deepEqual([second.code, second.written.size], [3, 0]);
});

Deno.test("template copy writes the playbook and the repair script for GlusterFS", async () => {
  for (const name of ["three-hosts", "library/three-hosts"]) {
    const { stdout, written } = await run(`template copy ${name} gluster`, {
      example: (name) => readExample(root, name),
    });
    assert.deepEqual([...written.keys()], ["gluster/relink-brick.sh", "gluster/three-hosts.yaml"]);
    assert.match(stdout, /ansible-playbook -i \S+ gluster\/three-hosts.yaml\n$/);
  }
});

Deno.test("a mistyped library name gets a suggestion, and completion proposes the library", async () => {
  const files = { "services.yaml": "name: a\nservices: { b: { template: library/regstry } }" };
  for (
    const line of [
      "service deploy a library/regstry",
      "tosca validate library/regstry",
      "template show library/regstry",
      "template copy regstry mine",
      "apply .",
    ]
  ) {
    const { stderr } = await run(line, { files, connection: serveInMemory(fakeAgent()) });
    assert.match(stderr, /Did you mean "library\/registry"\?/, line);
  }
  for (const line of ["service deploy a", "template show", "template copy"]) {
    const { stdout } = await run(`completion words -- ${line} library/r`, {
      connection: serveInMemory(fakeAgent()),
    });
    assert.match(stdout, /^library\/registry\b/, line);
  }
});

function template(word: string): string {
  return `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:
  node_templates: { data: { type: Directory } }
  outputs: { word: { type: string, value: ${word} } }
`;
}

const libraryOf = (text: string) =>
  new Map([["note", new Map([["service.yaml", new TextEncoder().encode(text)]])]]);

Deno.test("a deployed library template changes only on request, and a local path takes precedence with a note", async () => {
  await ComposeHost.with(async (cluster) => {
    const word = async () => (await cluster.succeed("service output note word")).stdout.trim();
    cluster.library = libraryOf(template("first"));
    await cluster.succeed("service deploy note library/note");
    cluster.library = libraryOf(template("second"));
    assert.match((await cluster.succeed("service update note")).stdout, /^No changes/);
    assert.equal(await word(), "first");
    await cluster.succeed("service update note library/note");
    assert.equal(await word(), "second");

    cluster.files["library/note/service.yaml"] = template("local");
    const { stderr } = await cluster.succeed("service deploy note library/note");
    assert.deepEqual([await word(), /hides the built-in template/.test(stderr)], ["local", true]);
  });
});

Deno.test("apply resolves library/NAME beside services.yaml, regardless of the working directory", async () => {
  await ComposeHost.with(async (cluster) => {
    cluster.library = libraryOf(template("built-in"));
    cluster.files["library/note/service.yaml"] = template("unrelated");
    cluster.files["home/services.yaml"] =
      "name: home\nservices: { note: { template: library/note } }";
    await cluster.succeed("apply home --yes");
    assert.equal((await cluster.succeed("service output note word")).stdout, "built-in\n");
  });
});

Deno.test("a missing secret is reported with the template's command, even if a similar secret exists", async () => {
  await ComposeHost.with(async (cluster) => {
    cluster.library = library;
    cluster.files.value = "a long password";
    await cluster.succeed("secret set monitoring-password --file value");
    await cluster.succeed("secret set monitoring-contexts --file value");
    const { stderr } = await cluster.run("service deploy m library/monitoring -i name=example.org");
    assert.equal(stderr.match(/TRUST_SECRET_UNKNOWN\n/g)?.length, 1, stderr);
    assert.match(
      stderr,
      /context create monitoring --role metrics .*--secret default\/monitoring-context$/m,
    );
  });
});

Deno.test("library/postgres refuses a bucket name with a dot, unless an option of pgBackRest is set for it", async () => {
  const compile = (bucket, options = "{}") =>
    run(
      `tosca compile library/postgres -i archive=s3:https://s3.example.org/${bucket} -i archive_options=${options}`,
    );
  for (const bucket of ["my.bucket", "my.bucket/postgres"]) {
    assert.match((await compile(bucket)).stderr, /TOSCA_VALIDATION.*bucket name without a dot/s);
  }
  for (
    const [bucket, options] of [
      ["bucket/postgres.17"],
      ["my.bucket", '{"storage_verify_tls":"n"}'],
      ["my.bucket", '{"s3_bucket":"my.bucket"}'],
    ]
  ) {
    const { stdout } = await compile(bucket, options);
    assert.ok(stdout.includes(`archive: s3:https://s3.example.org/${bucket}\n`), bucket);
  }
});

Deno.test("an update without a template ignores a local file or folder with the stored template's name", async () => {
  await ComposeHost.with(async (cluster) => {
    cluster.files["first.yaml"] = template("stored");
    await cluster.succeed("service deploy note first.yaml");
    const strangers = {
      "note/service.yaml": template("local"),
      "note/compose.yaml": "services: { web: { image: example.org/web:1 } }",
      "note": "any text",
    };
    for (const [path, text] of Object.entries(strangers)) {
      cluster.files[path] = text;
      assert.match((await cluster.succeed("service update note")).stdout, /^No changes/, path);
      delete cluster.files[path];
    }
  });
});
