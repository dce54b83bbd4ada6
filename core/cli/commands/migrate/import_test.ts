import { deepEqual, equal, match } from "node:assert/strict";
import {
  type FakeCliOptions,
  runInMemory,
} from "../../../../tests/support/cli/fake_environment.ts";

const compose = `services:
  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: \${DB_PASSWORD}
    volumes: ["./db:/var/lib/postgresql/data"]
  web:
    image: registry.example.org/web:\${TAG:-1}
    colour: blue
`;
const world: FakeCliOptions = {
  files: { "shop/compose.yaml": compose, "shop/.env": "DB_PASSWORD=hunter2\nTAG=2\n" },
};

Deno.test("import writes a template, and prints each note with its source line", async () => {
  const { code, stdout, stderr, written } = await runInMemory(
    ["import", "shop/compose.yaml"],
    world,
  );
  deepEqual([code, stderr, [...written.keys()]], [0, "", ["shop.yaml"]]);
  equal(
    stdout,
    `shop.yaml: 2 containers, 1 directory, 1 network. 1 setting needs your decision, 1 behaves differently, 1 could not be converted

  decide   compose.yaml:5  db: set secret "shop--db-password" to the value of DB_PASSWORD, unless you have deployed the compose file before
           khutulun secret set shop--db-password
  differs  compose.yaml:6  db: ./db is now under /srv/shop; --in-place keeps the current path
  lost     compose.yaml:9  web: "colour" is not supported
           Remove it, or rename it to x-colour

Next: khutulun service plan shop shop.yaml
Or keep editing the compose file, and deploy it directly: khutulun service deploy shop shop/compose.yaml
`,
  );
  const template = written.get("shop.yaml")!;
  match(template, /TAG: \{ type: string, default: "2" \}/);
  equal(template.includes("hunter2"), false, "a password beside the compose file stays there");
});

Deno.test("import --secret supplies a variable from a secret, as a value or as a file", async () => {
  const args = ["import", "shop/compose.yaml", "--to", "-", "--in-place", "--secret"];
  const value = await runInMemory([...args, "POSTGRES_PASSWORD=shop-db"], world);
  match(value.stdout, /secret_values: \{ POSTGRES_PASSWORD: shop-db \}/);
  match(value.stdout, /path: \/home\/ann\/shop\/db/);
  match(
    value.stderr,
    /^shop: 2 containers.* 0 settings need your decision, 0 behave differently, 1 could not be converted/,
  );
  const byVariable = await runInMemory([...args, "DB_PASSWORD=shop-db"], world);
  match(byVariable.stdout, /secret_values: \{ POSTGRES_PASSWORD: shop-db \}/);
  const file = await runInMemory([...args, "POSTGRES_PASSWORD_FILE=shop-db"], world);
  match(file.stdout, /secrets: \{ POSTGRES_PASSWORD_FILE: shop-db \}/);
  const misspelt = await runInMemory([...args, "POSTGRES_PASSWRD=shop-db"], world);
  deepEqual([misspelt.code, misspelt.stdout], [3, ""]);
  match(misspelt.stderr, /Did you mean "POSTGRES_PASSWORD"\?/);
  equal((await runInMemory([...args, "POSTGRES_PASSWORD"], world)).code, 2);
});

Deno.test("import --secret also applies to the variables of systemd units", async () => {
  const files = { "x.service": "[Service]\nEnvironment=API_TOKEN=abcdef\nExecStart=/usr/bin/x\n" };
  const told = await runInMemory(["import", "x.service", "--to", "-"], { files });
  match(told.stderr, /--secret API_TOKEN=x-api-token/);
  const taken = ["import", "x.service", "--to", "-", "--secret", "API_TOKEN=x-api-token"];
  match(
    (await runInMemory(taken, { files })).stdout,
    /secret_values: \{ API_TOKEN: x-api-token \}/,
  );
});

Deno.test("import does not overwrite files, and with --strict writes nothing if a setting cannot be converted", async () => {
  const files = { ...world.files, "shop.yaml": "mine" };
  const there = await runInMemory(["import", "shop/compose.yaml"], { ...world, files });
  deepEqual([there.code, [...there.written.keys()]], [3, []]);
  match(there.stderr, /The file exists already, and is not overwritten/);
  match(there.stderr, /--replace/);
  const other = await runInMemory(["import", "shop/compose.yaml", "--replace"], {
    ...world,
    files,
  });
  deepEqual([other.code, other.written.size], [3, 0], "what is no template is not replaced");
  const template = { ...world.files, "shop.yaml": "tosca_definitions_version: tosca_2_0\n" };
  const again = ["import", "shop/compose.yaml", "--replace", "--secret", "DB_PASSWORD=shop-db"];
  const replaced = await runInMemory(again, { ...world, files: template });
  match(replaced.written.get("shop.yaml")!, /POSTGRES_PASSWORD: shop-db/);
  const strict = await runInMemory(["import", "shop/compose.yaml", "--strict"], world);
  deepEqual([strict.code, [...strict.written.keys()]], [3, []]);
  match(strict.stdout, /^Nothing was written: .* 1 could not be converted/);
  const found = await runInMemory(["import", "shop/compose.yaml", "--strict", "-o", "json"], world);
  const told = JSON.parse(found.stdout);
  deepEqual([found.code, told.file, told.service, told.inputs], [3, null, "shop", []]);
  deepEqual(told.notes.at(-1), {
    kind: "lost",
    file: "shop/compose.yaml",
    line: 9,
    services: ["web"],
    key: "colour",
    what: '"colour" is not supported',
    fix: "Remove it, or rename it to x-colour",
  });
});

Deno.test("import merges several compose files, and reads variable values from --env", async () => {
  const files = {
    "compose.yaml": "services: { web: { image: 'a/b:${TAG}', ports: ['80:80'] } }",
    "compose.override.yaml": "services: { web: { command: run } }",
    "more/other.yaml": "services: { web: { command: walk, user: '${USER_ID}' } }",
    "values": "TAG=5\nUSER_ID=7\n",
  };
  const world = { files, directory: "/srv/shop" };
  const usual = await runInMemory(["import", "compose.yaml", "--to", "-"], world);
  match(usual.stdout, /command: \[run\]/);
  const both = ["import", "compose.yaml", "more/other.yaml", "--env", "values", "--to", "-"];
  const layered = await runInMemory([...both, "--project", "other"], world);
  match(layered.stdout, /TAG: \{ type: string, default: "5" \}[^]*command: \[walk\][^]*user: "7"/);
  match(layered.stderr, /^other: /);
  const missing = await runInMemory(["import", "compose.yaml", "--env", "nowhere"], world);
  deepEqual([missing.code, missing.written.size], [3, 0]);
});

const web = "services:\n  web:\n    image: a/b:1\n";

Deno.test("import reports exactly one problem for an invalid file", async () => {
  const files: Record<string, string> = {
    tabs: "services:\n\tweb:\n\t\timage: a\n",
    one: "web:\n  image: nginx\n",
    empty: "",
    blank: "\n\n",
    comment: "# nothing yet\n",
    list: "- a\n- b\n",
    text: "hello",
    none: "services: {}\n",
    wrong: "services: [web]\n",
    open: 'services: { web: { image: "a }\n',
    template: "tosca_definitions_version: tosca_2_0\n",
    zeros: "\u0000\u0001\u0002",
    large: `${web}# ${"x".repeat(1_100_000)}`,
    aliases: `a: &a x\nb: [ ${"*a, ".repeat(10_001)} ]\n${web}`,
    laughs: `x-a: &a [${"x,".repeat(100)}]\nx-b: &b [${"*a,".repeat(100)}]\nx-c: [${
      "*b,".repeat(100)
    }]\n${web}`,
    "folder/other.yaml": web,
  };
  const expected: Record<string, RegExp> = {
    tabs: /tabs:2:1: YAML_SYNTAX[^]*Indent with spaces/,
    one: /version 1, which has no "services"/,
    empty: /It is empty/,
    blank: /It is empty/,
    comment: /It has no services/,
    list: /It is not a compose file/,
    text: /It is not a compose file/,
    none: /It has no services/,
    wrong: /It has no services/,
    open: /YAML_SYNTAX[^]*Close the quote/,
    template: /It is a template already/,
    zeros: /It is not a text file: it contains NUL bytes/,
    large: /It has 1\.1 MB, but the limit is 1\.0 MB/,
    aliases: /more than 10000 aliases/,
    laughs: /expand to more than 200000 values/,
    folder: /compose\.yaml/,
    nowhere: /There is no such file/,
  };
  for (const [name, pattern] of Object.entries(expected)) {
    const { code, stdout, stderr, written } = await runInMemory(["import", name], { files });
    deepEqual([name, code, stdout, written.size], [name, 3, "", 0]);
    match(stderr, pattern, `${name}: ${stderr}`);
    equal(stderr.match(/^ {2}what:/gm)?.length, 1, `${name}: ${stderr}`);
  }
});

Deno.test("import accepts CRLF line endings, a byte order mark and UTF-16", async () => {
  const wide = new Uint8Array([
    0xff,
    0xfe,
    ...new Uint8Array(Uint16Array.from(web, (each) => each.charCodeAt(0)).buffer),
  ]);
  const plain = await runInMemory(["import", "web", "--to", "-"], { files: { web } });
  for (
    const [text, bytes] of [[web.replaceAll("\n", "\r\n")], [`\uFEFF${web}`], ["", wide]] as const
  ) {
    const files = { web: text || " " };
    const found = await runInMemory(["import", "web", "--to", "-"], {
      files,
      ...(bytes && { bytes: { web: bytes } }),
    });
    deepEqual([found.code, found.stdout], [0, plain.stdout]);
  }
});

Deno.test("import of a Procfile prints one command that deploys the site with its secrets", async () => {
  const files = {
    "shop/Procfile": "web: serve\n",
    "shop/go.mod": "",
    "shop/.env": "TOKEN=hunter2",
  };
  const { code, stdout, written } = await runInMemory(["import", "shop"], { files });
  deepEqual([code, [...written.keys()]], [0, ["shop.yaml"]]);
  equal(
    stdout,
    `shop.yaml: 1 process, 1 port, 1 package. 0 settings need your decision, 0 behave differently, 0 could not be converted

The deploy stores 1 secret: shop--token
Next, with your site's name: khutulun service deploy shop shop.yaml --input site=shop.example.org --env-file shop/.env
Later releases keep the site: khutulun service update shop shop.yaml --env-file shop/.env
`,
  );
  const here = await runInMemory(["import", "."], { files: { Procfile: "worker: work\n" } });
  match(
    here.stdout,
    /none of package-lock.json[^]*\nNext: khutulun service deploy ann ann.yaml\n$/,
  );
  match(here.written.get("ann.yaml")!, /file: "?\."?\n/);
});
