import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { secretBytesMax as importBytesMax } from "../../core/import/compose/environment.ts";
import { secretBytesMax } from "../../core/trust/mod.ts";
import { convert, type Converted } from "./convert.ts";

const password = "hunter22";
const web = (lines: string) =>
  `services:\n  web:\n    image: a/b:1\n    ${lines.replaceAll("\n", "\n    ")}\n`;
const withPassword = (text: string, value = password) => ({
  "compose.yaml": text,
  ".env": `# the comment of an env file\nDB_PASSWORD='${value}'\n`,
});

function assertHidden({ template, notes }: Converted): void {
  equal(/hunter22|the comment of/.test(template + JSON.stringify(notes)), false, template);
}

Deno.test("import: passwords from .env, the shell and env files become secrets", async () => {
  const result = await convert({
    "compose.yaml": web(`env_file: web.env
environment:
  A: \${DB_PASSWORD}
  B: x-\${DSN}
  PGPASSWORD: \${UNSUSPICIOUS}
  C: pass \${UNSUSPICIOUS}
  D: redis://:\${R}@cache
  API_TOKEN:
  EMPTY_PASSWORD: \${EMPTY_PASSWORD}`),
    ".env":
      "DB_PASSWORD=hunter22\nDSN=db ${DB_PASSWORD}\nUNSUSPICIOUS=hunter22a\nR=hunter22b\nEMPTY_PASSWORD=",
    "web.env":
      '# the comment of an env file\nSECRET_KEY="hunter22\nline"\nPIN_SECRET=abc\nLEVEL=2\n',
  }, { project: "shop", environment: new Map([["API_TOKEN", "/hunter22C"]]) });
  assertHidden(result);
  const { secret_values: names, environment } = result.node.web.properties;
  const values = Object.entries(names as object).map((
    [name, secret],
  ) => [name, secret, result.secrets.get(secret)]);
  deepEqual(values, [
    ["SECRET_KEY", "shop--secret-key", "hunter22\nline"],
    ["PIN_SECRET", "shop--pin-secret", "abc"],
    ["A", "shop--db-password", password],
    ["B", "shop--web-b", "x-db hunter22"],
    ["PGPASSWORD", "shop--unsuspicious", "hunter22a"],
    ["C", "shop--web-c", "pass hunter22a"],
    ["D", "shop--web-d", "redis://:hunter22b@cache"],
    ["API_TOKEN", "shop--api-token", "/hunter22C"],
  ]);
  deepEqual(environment, { LEVEL: "2", EMPTY_PASSWORD: { $get_input: "EMPTY_PASSWORD" } });
  equal(result.node.web.artifacts, undefined);
  equal(
    result.notes.every(({ key, isImportOnly }) => key === "secret-value" && isImportOnly),
    true,
  );
  equal(importBytesMax, secretBytesMax);
});

Deno.test("import: the names of secrets do not depend on their values, and do not collide", async () => {
  const text = web("environment: [DB_PASSWORD]");
  equal(
    (await convert(withPassword(text))).template,
    (await convert(withPassword(text, "other-value"))).template,
  );
  const long = "A".repeat(70);
  const { secrets } = await convert({
    "compose.yaml":
      `services: { a: { image: a/b, env_file: a.env }, b: { image: a/b, env_file: b.env } }`,
    "a.env": `TOKEN=first\n${long}_1_TOKEN=same\n${long}_2_TOKEN=same`,
    "b.env": "TOKEN=second",
  });
  const names = [...secrets.keys()];
  deepEqual([names[0], names[3], names[1].length], ["shop--token", "shop--b-token", 63]);
  notEqual(names[1], names[2]);
});

Deno.test("import: --secret takes precedence over a generated secret", async () => {
  const { node, secrets, notes } = await convert(
    withPassword(web("environment: { A: $DB_PASSWORD }")),
    {
      secrets: new Map([["DB_PASSWORD", "mine"]]),
    },
  );
  deepEqual([node.web.properties.secret_values, secrets.size, notes], [{ A: "mine" }, 0, []]);
});

Deno.test("import: secrets, configs with a password and mounted env files become secret files, without variables", async () => {
  const result = await convert({
    ...withPassword(
      `${
        web(
          'secrets: [key, { source: pass, target: /etc/pass }, shared]\nconfigs: [app, plain]\nvolumes: ["./.env:/app/.env:ro"]',
        )
      }
secrets:
  key: { file: key.txt }
  pass: { environment: DB_PASSWORD }
  shared: { external: true, name: company_key }
configs:
  app: { content: "password $DB_PASSWORD" }
  plain: { content: "$$HOME" }`,
    ),
    "key.txt": "hunter22\n",
  });
  assertHidden(result);
  const { properties, artifacts } = result.node.web;
  deepEqual(properties.secret_files, {
    "/run/secrets/key": "shop--key",
    "/etc/pass": "shop--pass",
    "/run/secrets/shared": "company-key",
    "/app": "shop--app",
    "/app/.env": "shop--file-env",
  });
  deepEqual([properties.inline_files, properties.environment, properties.secrets, artifacts], [
    { "/plain": "$$HOME" },
    undefined,
    undefined,
    undefined,
  ]);
  deepEqual([...result.secrets.keys()], ["shop--key", "shop--pass", "shop--app", "shop--file-env"]);
  deepEqual(result.secrets.get("shop--key"), new TextEncoder().encode("hunter22\n"));
  equal(result.secrets.get("shop--app"), "password hunter22");
});

Deno.test("import: a shell script refers to the container's variable instead of the password", async () => {
  const script = `check -p$DB_PASSWORD "a $DB_PASSWORD" 'b $DB_PASSWORD'`;
  const expected = `check -p"\${P}" "a \${P}" 'b '"\${P}"''`;
  const quoted = JSON.stringify(script);
  const result = await convert(withPassword(
    web(
      `environment: { P: $DB_PASSWORD }\nhealthcheck: { test: ${quoted} }\ncommand: [sh, -c, ${quoted}]`,
    ),
  ));
  assertHidden(result);
  deepEqual(result.policy["web-answers"].command, ["/bin/sh", "-c", expected]);
  deepEqual([result.node.web.properties.command, result.noteKeys], [["sh", "-c", expected], [
    "decide secret-value",
  ]]);
});

Deno.test("import: a password that cannot be a secret causes a lost note, and no note shows the password", async () => {
  const cases = [
    ["command: [serve, $DB_PASSWORD]"],
    ["labels: { a: $DB_PASSWORD }"],
    ["healthcheck: { test: 'check $DB_PASSWORD' }"],
    ["environment: { P: $DB_PASSWORD }\nhealthcheck: { test: [CMD, check, $DB_PASSWORD] }"],
    [
      "environment: { P: $DB_PASSWORD }\nhealthcheck: { test: 'check $DB_PASSWORD' }",
      "hunter22 two words",
    ],
    ["environment: { spring.password: $DB_PASSWORD }"],
    ["restart: $DB_PASSWORD"],
  ];
  for (const [lines, value] of cases) {
    const { notes, noteKeys } = await convert(withPassword(web(lines), value));
    equal(noteKeys.includes("lost clear-text-password"), true, lines);
    equal(JSON.stringify(notes).includes(password), false, lines);
  }
  const { notes } = await convert(withPassword(web(cases[0][0])));
  match(notes[0].fix!, /"\$\$DB_PASSWORD"/);
  const built = await convert(withPassword(web("build: { context: ., args: [DB_PASSWORD] }")));
  assertHidden(built);
  match(built.notes[0].fix!, /--build-arg DB_PASSWORD \./);
});
