import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { secretBytesMax as importBytesMax } from "../../core/import/compose/environment.ts";
import { secretBytesMax } from "../../core/trust/mod.ts";
import { convert, type Converted, evaluate } from "./convert.ts";
import { imported } from "./samples.ts";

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
    ["SECRET_KEY", "shop--web-env-secret-key", "hunter22\nline"],
    ["PIN_SECRET", "shop--web-env-pin-secret", "abc"],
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
  deepEqual([names[0], names[3], names[1].length], ["shop--a-env-token", "shop--b-env-token", 63]);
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

Deno.test("import: a command with a password has the arguments that Compose gives it", async () => {
  const cases = [
    ["serve -p$DB_PASSWORD", "hunter22%$", ["serve", "-phunter22%$"]],
    ['serve "$DB_PASSWORD"', "hunter22 x;y", ["serve", "hunter22 x;y"]],
    ["serve -p$DB_PASSWORD end", "hunter22 hunter22b", ["serve", "-phunter22", "hunter22b", "end"]],
    ["serve $DB_PASSWORD", 'hunter22"a b"\\tc', ["serve", "hunter22a b\tc"]],
    ['[serve, "$$a$DB_PASSWORD$$b$DB_PASSWORD"]', 'hunter22 "', [
      "serve",
      '$ahunter22 "$bhunter22 "',
    ]],
    ['[sh, -c, "serve $DB_PASSWORD"]', "hunter22 *", ["sh", "-c", "serve hunter22 *"]],
    ['["${NONE:-$DB_PASSWORD}", "${NONE:-x$DB_PASSWORD}"]', password, [password, `x${password}`]],
  ];
  for (const [command, value, expected] of cases) {
    const result = await convert(
      withPassword(web(`command: ${command}\nentrypoint: ${command}`), value),
    );
    assertHidden(result);
    const { properties } = result.node.web;
    deepEqual(evaluate(result, [properties.command, properties.entrypoint]), [expected, expected]);
    deepEqual([...new Set(result.noteKeys)], ["decide secret-value"]);
  }
});

Deno.test("import: a variable, a command and a health check share a password's secret, which --secret can name", async () => {
  const files = withPassword(web(`environment: { a.b-c: $DB_PASSWORD }
command: serve $DB_PASSWORD
healthcheck: { test: "check $DB_PASSWORD" }`));
  const given = { secrets: new Map([["DB_PASSWORD", "mine"]]) };
  for (const [options, $secret] of [[undefined, "shop--db-password"], [given, "mine"]]) {
    const { node: { web: { properties } }, policy } = await convert(files, options);
    deepEqual([properties.secret_values, properties.command, policy["web-answers"].command], [
      { "a.b-c": $secret },
      ["serve", { $secret }],
      ["/bin/sh", "-c", { $concat: ["check ", { $secret }] }],
    ]);
  }
});

Deno.test("import: a password that cannot be a secret causes a lost note, and no note shows the password", async () => {
  const cases = [
    ["labels: { a: $DB_PASSWORD }"],
    ["environment: { 'spring password': $DB_PASSWORD }"],
    ["environment: { spring.password: $DB_PASSWORD }", "hunter22\nline"],
    ["restart: $DB_PASSWORD"],
  ];
  for (const [lines, value] of cases) {
    const { notes, noteKeys } = await convert(withPassword(web(lines), value));
    equal(noteKeys.includes("lost clear-text-password"), true, lines);
    equal(JSON.stringify(notes).includes(password), false, lines);
  }
  const { notes } = await convert(withPassword(web(cases[0][0])));
  match(notes[0].fix!, /\$\$DB_PASSWORD/);
  const built = await convert(withPassword(web("build: { context: ., args: [DB_PASSWORD] }")));
  assertHidden(built);
  match(built.notes[0].fix!, /--build-arg DB_PASSWORD \./);
});

Deno.test("import: an env file or a secret's file is never uploaded in clear text", async () => {
  const options = { project: "shop", envFiles: ["vars.prod"] };
  const files = {
    "vars.prod": "DB_PASSWORD=hunter22",
    "overridden": "A=hunter22",
    "included.yaml": "services: { other: { image: a/b:1 } }",
    "included.vars": "B=hunter22",
    "secrets/pw.txt": "hunter22",
    "secrets/readme": "public",
  };
  const rest =
    "include: [{ path: included.yaml, env_file: included.vars }]\nsecrets: { pw: { file: ./secrets/pw.txt } }";
  const mounted = await convert({
    ...files,
    "compose.yaml": web(`env_file: overridden
environment: { A: a, DB_PASSWORD: $DB_PASSWORD }
volumes: [./vars.prod:/a:ro, ./overridden:/b:ro, ./included.vars:/c:ro, ./secrets:/s:ro]`) + rest,
  }, options);
  assertHidden(mounted);
  deepEqual(mounted.node.web.properties.secret_files, {
    "/a": "shop--file-vars-prod",
    "/b": "shop--file-overridden",
    "/c": "shop--file-included-vars",
    "/s/pw.txt": "shop--file-secrets-pw-txt",
  });
  deepEqual(Object.keys(mounted.node.web.artifacts!), ["readme"]);
  for (const name of ["vars.prod", "pw.txt"]) {
    const built = await convert({
      ...files,
      "pw.txt": password,
      "Dockerfile": `FROM a/b:1\nCOPY ${name} /`,
      "compose.yaml": `${web("build: .")}secrets: { pw: { file: pw.txt } }`,
    }, options);
    const exclude = ["compose.yaml", "pw.txt", "vars.prod"];
    deepEqual(built.node.web.artifacts!.context, {
      type: "Folder",
      file: ".",
      properties: { exclude },
    });
  }
});

Deno.test("import: passwords with unusual names and values become secrets", async () => {
  const lines = [
    ...["DB_PASS=/hunter22", "DB_PASSWD=/hunter", "REDIS_AUTH=hunter22", "DB_PW=hunter22"],
    ...["MYSQL_PWD=hunter22", "JWT_KEY=hunter22", "HASH_SALT=hunter22", "TS_AUTHKEY=hunter"],
    ...["GODSN=user:hunter22@tcp(db)/x", "PROXY=user:hunter22@proxy:3128"],
  ];
  const result = await convert({
    "compose.yaml": web(`env_file: web.env
environment:
  SECRET_KEY_BASE: \${K}
  OTHER: \${P}
  PGPASSWORD: pre\${P}
  DSN: u:\${G}@tcp(\${H})/x
  COPY: \${G}
  HOST: \${H}`),
    ".env": "K=/ab3/Xyz9\nP=hunter22\nG=hunter22\nH=db",
    "web.env": [...lines, "TLS_KEY=/keys/web.pem", "IMAGE=a:1@sha256:12"].join("\n"),
  });
  assertHidden(result);
  deepEqual(Object.keys(result.node.web.properties.environment!), ["TLS_KEY", "IMAGE", "HOST"]);
});

Deno.test("import: only a likely password blocks a deployment", async () => {
  const cases = [
    ["REDIS_AUTH=hunter5", "labels: { a: $REDIS_AUTH }", "lost clear-text-password"],
    ["DB_PASS=/hunter6", "labels: { a: $DB_PASS }", "lost clear-text-password"],
    ["AUTH=ldap", "command: [serve, $AUTH]", "decide possible-password"],
    ["AUTH=oauth2", "command: [serve, $AUTH]", "decide possible-password"],
    ["A=shop", "environment: { TOKEN: x$A }\nlabels: { a: $A }", "decide possible-password"],
    ["TLS_KEY=/etc/ssl/Key1", "command: [serve, $TLS_KEY]"],
    ["SECRETS=/disk2/Vault", "volumes: ['$SECRETS:/s']\ncommand: [serve, $SECRETS]"],
  ];
  for (const [variable, lines, ...expected] of cases) {
    const { noteKeys } = await convert({ "compose.yaml": web(lines), ".env": variable });
    deepEqual(noteKeys.filter((key) => /^lost|password/.test(key)), expected, variable);
  }
});

Deno.test("import: a shell script is rewritten only if its meaning stays the same", async () => {
  const keepsText = async (script: string, flag = "-c") => {
    const command = JSON.stringify([
      "sh",
      flag,
      script.replaceAll("$", "$$$$").replaceAll("@", "${DB_PASSWORD}"),
    ]);
    const lines = `environment: { P: $DB_PASSWORD }\ncommand: ${command}`;
    const result = await convert(withPassword(web(lines)));
    assertHidden(result);
    const text = evaluate(result, (result.node.web.properties.command as unknown[])[2]);
    return text === script.replaceAll("@", password);
  };
  const unsafe = [
    ...["P=other; env -i app @", "read P; app @", "unset 'P'; app @", "for P in a; do app @; done"],
    ...[". /env; app @", "a && source /env; app @", 'eval "$A"; app @', "unset $A; app @"],
    ...[": ${P:=a}; app @", "app $A@", 'app "$A@"', "app ${A:-@}", "app $'@'", "app \\@"],
    ...["app # @", "[[ a =~ @ ]]", "@=1 app", "app ~@", "app [@]", "app @>log"],
  ];
  for (const script of unsafe) equal(await keepsText(script), true, script);
  equal(await keepsText("app @", "-lc"), true);
  for (const script of ["A=@ app $P ${P}", "export A=@; ./app", "app --password=@ 'a$' \"#\" @"]) {
    equal(await keepsText(script), false, script);
  }
  const { node } = await convert(withPassword(
    web(`environment: { P: $DB_PASSWORD }\ncommand: [sh, -c, "# it's\\napp $DB_PASSWORD"]`),
  ));
  deepEqual(node.web.properties.command, ["sh", "-c", `# it's\napp "\${P}"`]);
});

Deno.test("import: the order of the services does not affect the names of secrets", async () => {
  const services = [
    "a: { image: a/b:1, env_file: a.env, volumes: [./x/.env:/e:ro] }",
    "b: { image: a/b:1, env_file: b.env, volumes: [./x.env:/e:ro] }",
    "c: { image: a/b:1, environment: [DB_PASSWORD] }",
    "d: { image: a/b:1, secrets: [db_password], environment: { TOKEN: x$DB_PASSWORD } }",
    "e: { image: a/b:1, environment: [D_TOKEN] }",
  ];
  const secretsOf = async (list: readonly string[], second = "2") =>
    (await convert({
      "compose.yaml": `services: { ${list.join(", ")} }\nsecrets: { db_password: { file: pw } }`,
      "a.env": "DB_PASSWORD=hunter1",
      "b.env": `DB_PASSWORD=hunter${second}`,
      ".env": "DB_PASSWORD=hunter3\nD_TOKEN=hunter4",
      "x/.env": "A=1",
      "x.env": `A=${second}`,
      "pw": `hunter${second}`,
    })).secrets;
  const secrets = await secretsOf(services);
  equal(secrets.size, 8);
  deepEqual(await secretsOf(services.toReversed()), secrets);
  deepEqual([...(await secretsOf(services, "1")).keys()], [...secrets.keys()]);
});

Deno.test("import: the note for a quadlet's secret does not mention a compose file", async () => {
  const { notes } = await imported({
    "a/web.container": "[Container]\nImage=a/b:1\nEnvironmentFile=vars\nVolume=./vars:/vars:ro\n",
    "a/vars": "TOKEN=hunter22",
  });
  deepEqual(notes.filter(({ key }) => key === "secret-value").map(({ what }) => what), [
    `set secret "web--file-vars" to the file's content`,
  ]);
});
