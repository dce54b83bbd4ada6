import { deepEqual, doesNotMatch, equal, match, ok, rejects } from "node:assert/strict";
import { ProblemError } from "../../core/base/mod.ts";
import { importFiles, type ImportOptions, type ImportResult } from "../../core/import/mod.ts";
import { compiled, defaultOptions, memoryImport, problemsOf } from "./samples.ts";

type Files = Readonly<Record<string, string>>;

function inShop(files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`shop/${path}`, text]));
}

function importShop(files: Files, options: Partial<ImportOptions> = {}): Promise<ImportResult> {
  return importFiles(memoryImport(inShop(files)), ["shop"], { ...defaultOptions, ...options });
}

const web = { Procfile: "web: serve\n" };
const flask = {
  Procfile: "release: flask db upgrade\nweb: gunicorn app:app -b :$PORT\nworker: rq worker\n",
  "requirements.txt": "flask\n",
};
const samples: Readonly<Record<string, Files>> = {
  flask,
  mixed: {
    Procfile:
      "# The shop\nweb: cd src && uv run --no-sync serve\n\n# Sends mail\nMail_2.0: mail | log\n" +
      "# clock: tick\nhttp: metrics -p $PORT\nconsole: python\n",
    "uv.lock": 'source = { virtual = "." }\n',
    "pyproject.toml": "",
    "requirements.txt": "",
    ".python-version": "3.15\n",
    "package-lock.json": "{}",
    "package.json": '{ "scripts": { "build": "vite build" } }',
    ".env": "PORT=5000\nSECRET_KEY=hunter2\nexport GREETING='$5 for {{name}}'\nBAD LINE\n",
  },
  ruby: { Procfile: "web: bundle exec puma\n", Gemfile: "", "Gemfile.lock": "" },
  go: { Procfile: "release: migrate\nworker: bin/worker\n", "go.mod": "" },
  plain: { Procfile: "web: ./serve\n" },
};

for (const [name, files] of Object.entries(samples)) {
  Deno.test(`import: the Procfile sample ${name} produces a valid template that matches its golden file`, async () => {
    const { template } = await importShop(files);
    deepEqual(await problemsOf(template, inShop(files)), [], template);
    const file = new URL(`../golden/import/procfile_${name}.yaml`, import.meta.url);
    if (Deno.env.get("UPDATE_GOLDEN")) await Deno.writeTextFile(file, template);
    equal(template, await Deno.readTextFile(file));
  });
}

Deno.test("import: web and the worker wait for the migration, which inherits no requirement", async () => {
  const { template, inputs } = await importShop(flask);
  const { vertexes } = await compiled(template, inShop(flask), inputs);
  const targets = (name: string): string[] =>
    vertexes.get(name)!.edges.map(({ target }) => target).filter((each) => each !== "python");
  deepEqual(targets("web"), ["http", "release"]);
  deepEqual(targets("worker"), ["release"]);
  deepEqual(targets("release"), []);
});

Deno.test("import: a migration does not inherit a worker's restart setting, which the planner refuses for a job", async () => {
  const { template } = await importShop(samples.go);
  const { vertexes } = await compiled(template, inShop(samples.go), []);
  const restarts = ["worker", "release"].map((name) =>
    vertexes.get(name)!.properties.get("restart")
  );
  deepEqual(restarts, ["always", "on-failure"]);
});

Deno.test("import: a template with web, a worker, a migration and an account has at most 35 lines", async () => {
  const { template } = await importShop(flask);
  const account = "{ service: db, name: shop, variable: DATABASE_URL }";
  const edited = template
    .replace("    web:\n", `    db: { type: Account, properties: ${account} }\n$&`)
    .replaceAll(/(?<=requirements: \[)(\]?)/g, (end) => `{ connection: db }${end || ", "}`);
  deepEqual(await problemsOf(edited, inShop(flask)), []);
  const lines = edited.trimEnd().split("\n");
  ok(lines.length <= 35 && lines.every(({ length }) => length <= 100), edited);
});

Deno.test("import: line endings, a byte order mark and spacing do not change the template", async () => {
  const files = { ...flask, ".env": "API_KEY=hunter2\nLEVEL=info\n" };
  const expected = await importShop(files);
  const changes: readonly ((text: string) => string)[] = [
    (text) => `\ufeff${text.replaceAll("\n", "\r\n")}`,
    (text) => text.replaceAll("\n", " \n\n  ").replaceAll(": ", " :\t"),
    (text) => text.trimEnd(),
  ];
  for (const change of changes) {
    const { template, secrets } = await importShop({
      ...files,
      Procfile: change(files.Procfile),
      ".env": change(files[".env"]),
    });
    deepEqual([template, secrets], [expected.template, expected.secrets]);
  }
});

Deno.test("import: an invalid line of a Procfile is reported with its number", async () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ["gunicorn app:app", /does not start with a process name/],
    ["worker:", /"worker" is empty/],
    ["worker: # later", /"worker" is empty/],
    ["worker: a 'b", /no closing quote/],
    ["worker: a \\\n  b", /continues on the next line/],
    ["worker: a\u00a0b", /no-break space/],
    ["Web: other", /already defined in line 1/],
  ];
  for (const [line, why] of cases) {
    await rejects(importShop({ Procfile: `web: serve\n${line}\n` }), (error) => {
      ok(error instanceof ProblemError);
      match(String(error.problem.why), why);
      equal(error.problem.where?.position?.line, 2);
      return true;
    });
  }
  await rejects(importShop({ Procfile: "# web: serve\n" }), ProblemError);
});

Deno.test("import: dependencies that need the project's own files are installed in the build", async () => {
  const npm = (manifest: object): Files => ({
    "package-lock.json": "{}",
    "package.json": JSON.stringify(manifest),
  });
  const cases: readonly Files[] = [
    { "requirements.txt": "-e .\n" },
    { "requirements.txt": "-r base.txt\n", "base.txt": "vendor/lib\n" },
    { "requirements.txt": "--find-links wheels\n" },
    { "uv.lock": 'source = { editable = "." }\n' },
    npm({ workspaces: ["packages/*"] }),
    npm({ scripts: { postinstall: "node patch.js" } }),
    npm({ dependencies: { lib: "file:lib" } }),
    { "Gemfile.lock": "PATH\r\n  remote: .\r\n" },
  ];
  for (const files of cases) {
    const { template } = await importShop({ ...web, ...files });
    match(template, /^ +build: /m);
    doesNotMatch(template, /^ +install(_inputs)?: /m);
  }
});

Deno.test("import: the files that requirements.txt includes are inputs of the installation", async () => {
  const { template } = await importShop({
    ...web,
    "requirements.txt":
      "-r more/a.txt # -e .\n-f https://example.org/\ngit+https://example.org/a\n",
    "more/a.txt": "--constraint=b.txt\n-r ../requirements.txt\n",
  });
  match(template, /install_inputs: \[requirements.txt, more\/a.txt, more\/b.txt\]/);
});

Deno.test("import: passwords in .env become secrets, and appear in neither the template nor a note", async () => {
  const { template, secrets, notes } = await importShop({
    ...web,
    ".env": "DATABASE_URL=postgres://a:hunter2@db/a\nTOKEN=hunter3\ntoken=hunter4\n" +
      "API_KEY=ab$hunter5\nSALT=hunter6\nmy.password=hunter7\n",
  }, { secrets: new Map([["SALT", "salt"], ["MAIL_PASSWORD_FILE", "mail"]]) });
  deepEqual([...secrets.values()], ["postgres://a:hunter2@db/a", "hunter3", "hunter4", "ab"]);
  match(template, /DATABASE_URL: shop--database-url\n[^]*SALT: salt\n/);
  match(template, /secrets: \{ MAIL_PASSWORD_FILE: mail \}/);
  doesNotMatch(template + JSON.stringify(notes), /hunter/);
  deepEqual(notes.map(({ key, line }) => `${key}:${line}`), [
    "no-build:1",
    "env-file:4",
    "variable-name:6",
  ]);
  const inline = await importShop({ ...flask, Procfile: "web: API_KEY=hunter2 serve\n" });
  deepEqual(inline.notes.map(({ key }) => key), ["password-in-file"]);
});

Deno.test("import: only switches, counts and well-known settings of .env are copied into the template", async () => {
  const hidden = {
    STRIPE_SK: "sk_live_hunter2",
    SENTRY_DSN: "https://hunter3@o1.ingest.example.org/4",
    HOOK_URL: "https://hooks.example.org/hunter4",
    PHRASE: "hunter",
    DOOR_CODE: "4711",
    CARD_PIN: "123",
    VAULT_ENV: "hunter5/+Zq",
  };
  const plain = { DEBUG: "False", WEB_CONCURRENCY: "4", RAILS_ENV: "staging", TZ: "Asia/Tokyo" };
  const lines = Object.entries({ ...hidden, ...plain }).map(([name, value]) => `${name}=${value}`);
  const { template, secrets, notes } = await importShop({
    ...web,
    ".env": [...lines, "CONTROL=hunter6\x01"].join("\n"),
  });
  deepEqual([...secrets.values()], Object.values(hidden));
  doesNotMatch(template + JSON.stringify(notes), /hunter|4711/);
  for (const [name, value] of Object.entries(plain)) {
    match(template, new RegExp(`${name}: "?${value}`));
  }
});

Deno.test("import: a folder's compose project has priority over its Procfile", async () => {
  const compose = "services: { web: { image: nginx:1 } }\n";
  const cases: readonly Files[] = [
    { "compose.yaml": compose },
    { "a.yaml": compose, ".env": "COMPOSE_FILE=a.yaml\n" },
  ];
  for (const files of cases) {
    const both = { ...web, ...files };
    equal((await importShop(both)).template, (await importShop(files)).template);
    const named = await importFiles(memoryImport(inShop(both)), ["shop/Procfile"], defaultOptions);
    deepEqual(named.nodes, { Process: 1, Port: 1 });
  }
});
