/** Tests the results that Docker Compose cannot confirm: positions, variable uses, warnings and limits. */
import assert from "node:assert/strict";
import { memoryImport } from "../../../../tests/import/samples.ts";
import { invalidCases } from "../../../../tests/support/compose/cases.ts";
import { generateProject } from "../../../../tests/support/compose/generate.ts";
import { formatProblem, type Problem, ProblemError } from "../../../base/mod.ts";
import { positionOf, toJson, type YamlNode } from "../../../yaml/mod.ts";
import { variableLimits } from "./diagnostics.ts";
import { type ComposeProject, isDefault, type LoadOptions, loadProject, usesOf } from "./mod.ts";
import { entries, field, forEachNode, items, nameOf, textAt } from "./nodes.ts";

type Files = Readonly<Record<string, string | Uint8Array>>;

function load(files: Files, options: Partial<LoadOptions> = {}): Promise<ComposeProject> {
  return loadProject(memoryImport(files), ["."], { environment: new Map(), ...options });
}

async function problemOf(files: Files, options: Partial<LoadOptions> = {}): Promise<Problem> {
  const error = await load(files, options).then(() => undefined, (error) => error);
  assert.ok(error instanceof ProblemError, `expected a problem, got ${error}`);
  return error.problem;
}

function web(settings: string): Files {
  return { "compose.yaml": `services:\n  web: {image: app, ${settings}}\n` };
}

/** Describes each use as `NAME=text origin`, with `~` instead of `=` if the use is partial. */
function describeUses(node: YamlNode | undefined): string[] {
  return usesOf(node).map(({ name, start, end, origin, isPartial }) =>
    `${name}${isPartial ? "~" : "="}${textAt(node).slice(start, end)} ${origin}`
  );
}

Deno.test("an invalid project is one problem at the line of the error", async () => {
  for (const [name, [{ files }, place, message]] of Object.entries(invalidCases)) {
    const problem = await problemOf(files);
    const { file, line } = problem.where!.position!;
    assert.equal(`${file}:${line}`, place, name);
    assert.match(formatProblem(problem), message, name);
  }
});

Deno.test("allowMissing turns each of those problems into a warning at the same line", async () => {
  for (const [name, [{ files }, place]] of Object.entries(invalidCases)) {
    const { warnings } = await load(files, { allowMissing: true });
    assert.deepEqual(warnings.map(({ at }) => `${at.file}:${at.line}`), [place], name);
  }
});

Deno.test("allowMissing keeps unknown keys, repairs types, and keeps values that wait for a variable", async () => {
  const { root } = await load(
    web(
      "colour: red, user: 1000, cap_add: CHOWN, scale: '${N}', volumes: ['${D:?}:/d'], ports: ['${P}:80']",
    ),
    { allowMissing: true },
  );
  const service = field(root, "services", "web");
  assert.deepEqual([textAt(service, "colour"), toJson(field(service, "user")!)], ["red", "1000"]);
  assert.deepEqual(toJson(field(service, "cap_add")!), ["CHOWN"]);
  const [[mount], [port]] = [items(field(service, "volumes")), items(field(service, "ports"))];
  const pending = [field(service, "scale"), field(mount, "source"), field(port, "published")];
  assert.deepEqual(pending.flatMap(describeUses), ["N= unset", "D= unset", "P= unset"]);
});

Deno.test("variable uses survive splitting, and become partial if their text is cut or rewritten", async () => {
  const { root } = await load({
    ...web(
      "environment: ['URL=http://${HOST}:${PORT:-80}/'], ports: ['${PORT:-80}:80', '$PAIR'], " +
        "command: 'run \"$WORDS\" $WORDS', mem_limit: '${N}k', volumes: ['./$DIR/x:/a', '$LOCAL:/b']",
    ),
    ".env": "PAIR=81:82\nWORDS=a b\nN=1\nDIR=d\nLOCAL=./l\n",
  }, { environment: new Map([["HOST", "h"]]) });
  const service = field(root, "services", "web");
  const each = (key: string, ...path: string[]): string[] =>
    items(field(service, key)).flatMap((item) => describeUses(field(item, ...path)));
  assert.deepEqual(describeUses(field(service, "environment", "URL")), [
    "HOST=h shell",
    "PORT=80 default",
  ]);
  assert.deepEqual(each("ports", "published"), ["PORT=80 default", "PAIR~81 file"]);
  assert.deepEqual(each("command"), ["WORDS=a b file", "WORDS~a file", "WORDS~b file"]);
  assert.deepEqual(each("volumes", "source"), ["DIR=d file", "LOCAL~/home/l file"]);
  assert.deepEqual(describeUses(field(service, "mem_limit")), ["N~1024 file"]);
});

Deno.test("variableUses also counts the references that the model does not show", async () => {
  const { root, variableUses } = await load({
    ...web(
      "hostname: $URL, user: $NAME, tty: $OFF, env_file: $NAME.env, working_dir: '${NONE:-$NAME}'",
    ),
    ".env": "NAME=app\nHOST=$NAME.example\nURL=http://$HOST\nOFF=false\nCOMPOSE_PROFILES=a\n",
    "app.env": "",
  });
  assert.deepEqual(
    Object.fromEntries(variableUses),
    { URL: 1, HOST: 1, NAME: 4, OFF: 1, NONE: 1, COMPOSE_PROFILES: 1 },
  );
  assert.deepEqual(usesOf(field(root, "services", "web", "hostname"))[0].dependsOn, [
    "HOST",
    "NAME",
  ]);
});

Deno.test("values keep their file, line and order, and defaults are marked", async () => {
  const { root, inactiveServices, texts } = await load({
    "compose.yaml":
      "services:\n  web:\n    ports: [80]\n    image: app\n    env_file: conf/a.env\n" +
      "  debug: {image: app, profiles: [debug], env_file: [none.env, conf/a.env]}\n",
    "compose.override.yaml": "services:\n  web:\n    image: other\n",
    "conf/a.env": "# comment\nA=1\n",
  });
  const service = field(root, "services", "web");
  const places = [field(service, "image"), field(service, "environment", "A")]
    .map((node) => `${positionOf(node!).file}:${positionOf(node!).line}`);
  assert.deepEqual(places, ["compose.override.yaml:3", "conf/a.env:2"]);
  assert.deepEqual(entries(service).map(nameOf), ["ports", "image", "networks", "environment"]);
  const [port] = items(field(service, "ports"));
  const nodes = [field(port, "target"), field(port, "protocol"), field(service, "networks")];
  assert.deepEqual(nodes.map(isDefault), [false, true, true]);
  assert.equal(textAt(inactiveServices, "debug", "environment", "A"), "1");
  assert.deepEqual(texts.map(({ file }) => file), ["compose.yaml", "compose.override.yaml"]);
});

Deno.test("a secret has the value of its variable, from the project that defines the secret", async () => {
  const { root } = await load({
    "compose.yaml": "include: [db/compose.yaml]\n",
    "db/compose.yaml": "services: {db: {image: db}}\nsecrets: {key: {environment: KEY}}\n",
    "db/.env": "KEY=inner\n",
  });
  assert.deepEqual(describeUses(field(root, "secrets", "key", "content")), ["KEY=inner file"]);
});

Deno.test("Compose's silent losses are warnings, and no message quotes a value of an env file", async () => {
  const { warnings } = await load({ ...web("command: a && b, user: $U"), ".env": "LAST" });
  const keys = warnings.map(({ key }) => key);
  assert.deepEqual(keys, ["ignored-line", "unset-variable", "truncated-command"]);
  for (const line of ['A="hunter2', "hunter2!", "A=${hunter2"]) {
    assert.doesNotMatch(formatProblem(await problemOf({ ...web(""), ".env": line })), /hunter2/);
  }
});

Deno.test("generated projects load with allowMissing, with no shared node and no use out of range", async () => {
  for (let seed = 0; seed < 100; seed++) {
    const { files } = generateProject(seed);
    const { root, inactiveServices } = await load(files, { allowMissing: true });
    const seen = new Set<YamlNode>();
    for (const tree of [root, inactiveServices]) {
      forEachNode(tree, (node) => {
        assert.ok(!seen.has(node), `seed ${seed}`);
        seen.add(node);
        for (const { start, end } of usesOf(node)) {
          assert.ok(start >= 0 && start <= end && end <= textAt(node).length, `seed ${seed}`);
        }
      });
    }
  }
});

Deno.test("input that expands too far is refused", async () => {
  const lines = (count: number, line: (index: number) => string): string =>
    Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");
  const nested = (depth: number): Files =>
    web(`user: '${"${A:-".repeat(depth)}x${"}".repeat(depth)}'`);
  const doubling = (count: number): string => `A=x\n${lines(count, () => "A=$A$A")}`;
  const includes = Array.from({ length: 40 }, (_, index) => [
    index === 0 ? "compose.yaml" : `${index}.yaml`,
    index === 39 ? "services: {a: {image: x}}" : `include: [${index + 1}.yaml, ${index + 1}.yaml]`,
  ]);
  await load(nested(variableLimits.depthMax));
  const cases: readonly (readonly [Files, RegExp])[] = [
    [nested(variableLimits.depthMax + 1), /nested more than 32 levels/],
    [nested(10_000), /nested more than 32 levels/],
    [{ ...web(""), ".env": doubling(60) }, /value has more than \d+ characters/],
    [{ ...web(""), ".env": doubling(19) + lines(100, (index) => `B${index}=$A`) }, /in total/],
    [web(`command: '${"$A ".repeat(variableLimits.referencesMax + 1)}'`), /variable references/],
    [web("ports: [1-2000/udp, 1-65535]"), /expand to more than/],
    [Object.fromEntries(includes), /included more than 500 times/],
    [
      { "compose.yaml": `x-a: &a ${"x".repeat(100_000)}\nx-b: [${"*a, ".repeat(400)}]` },
      /in total/,
    ],
    [{
      "compose.yaml": "x-0: &a0 [x]\n" +
        lines(18, (index) => `x-${index + 1}: &a${index + 1} [*a${index}, *a${index}]`),
    }, /expand to more than/],
    [{ "compose.yaml": `x-a: ${"[".repeat(5_000)}${"]".repeat(5_000)}` }, /nests/],
  ];
  for (const [files, message] of cases) {
    const problem = await problemOf(files);
    assert.match(problem.code, /^(IMPORT|YAML)_LIMIT$/);
    assert.match(problem.why!, message);
  }
});

Deno.test("a long chain of variables in an env file is loaded", async () => {
  const chain = Array.from({ length: 30_000 }, (_, index) => `V${index + 1}=$V${index}\n`);
  const { root } = await load({ ...web("env_file: a.env"), "a.env": `V0=x\n${chain.join("")}` });
  const last = field(root, "services", "web", "environment", "V30000");
  assert.deepEqual([textAt(last), usesOf(last)[0].dependsOn.length], ["x", 29_999]);
});

Deno.test("other kinds of file, and remote files, get a specific message", async () => {
  const cases = {
    "": /It is empty/,
    "web: {image: app}": /version 1/,
    "apiVersion: v1": /Kubernetes manifest/,
    "tosca_definitions_version: tosca_2_0": /template already/,
    "services: {}": /no services/,
    "[a]": /not a compose file/,
    "include: [oci://registry.example/app]": /only local files/,
  };
  for (const [text, message] of Object.entries(cases)) {
    assert.match((await problemOf({ "compose.yaml": text })).why!, message);
  }
  assert.match((await problemOf({ "other.yaml": "" })).why!, /folder without compose.yaml/);
});
