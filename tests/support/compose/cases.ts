/** Hand-written projects for the comparison with Docker Compose. */
import type { TestProject } from "./oracle.ts";

/** A project with the service `web`, which has an image and the given lines. */
function web(lines: string, files: Readonly<Record<string, string>> = {}): TestProject {
  const body = lines.replaceAll(/^/gm, "    ");
  return { files: { ...files, "compose.yaml": `services:\n  web:\n    image: app\n${body}\n` } };
}

function project(text: string, files: Readonly<Record<string, string>> = {}): TestProject {
  return { files: { ...files, "compose.yaml": text } };
}

function override(lines: string): Readonly<Record<string, string>> {
  return { "compose.override.yaml": `services:\n  web:\n${lines.replaceAll(/^/gm, "    ")}\n` };
}

/** The projects that both programs accept. */
export const validCases: Readonly<Record<string, TestProject>> = {
  "a named volume with an SELinux option": project(
    "services: {web: {image: app, volumes: ['data:/a:z', 'data:/b:Z,ro']}}\nvolumes: {data: }\n",
  ),
  "unquoted numbers and dates": web(
    "environment: {A: 1.10, B: 0755, C: 1_000, D: 1234567.0, E: yes, F: True, G: 22:22, H: -0,\n" +
      "  I: 2024-01-02, J: 2024-02-30, K: 2024-1-2 3:04:05.10, L: 2024-01-02T03:04:05-05:00, M: 09}",
  ),
  "brackets and quotes that continue without indentation": web(
    'command: [\n"a",\nb\n]\nhostname: "one\ntwo"\nlabels: {\na: b }',
  ),
  "braces inside a default": web(
    "environment:\n  A: '${X:-{\"a\": {\"b\": 1}}} ${Y:-b}'\n  B: '${X:-{}} and'\n  C: '${X:-${Y:-${Z:-d}}}e'",
  ),
  "a reset beside a merge key": project(
    "x-base: &base {image: app, ports: [80], dns: [1.1.1.1]}\n" +
      "services:\n  web:\n    <<: *base\n    ports: !reset []\n    dns: !override [8.8.8.8]\n",
  ),
  "merge keys with the explicit tag": project(
    "x-a: &a {image: app, restart: always}\nx-b: &b {restart: 'no', user: b}\nx-c: &c {A: a}\n" +
      "services:\n  web:\n    !!merge <<: [*a, *b]\n    environment: {!!merge '<<': *c, B: b}\n",
  ),
  "passwords in dotted variables and in commands": web(
    'environment: {app.database.password: "${A_PASSWORD}", api-key: "${B_PASSWORD}"}\n' +
      `command: serve --pass \${A_PASSWORD} "-p\${A_PASSWORD}" \${B_PASSWORD}`,
    { ".env": `A_PASSWORD='two 50% words'\nB_PASSWORD='a"b c"d\\ e'\n` },
  ),
  "a reset of one variable": web(
    "environment: {A: 1, B: 2}",
    override("environment: {A: !reset null}"),
  ),
  "a chain of extends that returns to the first value": project(
    "services:\n  a: {image: app, environment: {X: 1}}\n  b: {extends: a, environment: {X: 2}}\n" +
      "  c: {extends: b, environment: {X: 1}}\n",
  ),
  "the same port in the short and the long syntax": web(
    "ports: ['8080:80', {target: 80, published: '8080'}, '90:90', {target: 90, published: 90}]",
  ),
  "an override with another logging driver": web(
    "logging: {driver: local, options: {a: 1}}",
    override("logging: {driver: syslog}"),
  ),
  "an empty override file": web("", { "compose.override.yml": "# Nothing yet.\n" }),
  "limits of zero, and a long fraction": web(
    "ulimits: {core: 0, memlock: {soft: 0, hard: -1}}\ncpus: 0.333333333\nscale: 2\ndeploy: {}",
  ),
  "an env file with a byte order mark and CRLF": web("env_file: a.env", {
    "a.env": "\ufeffA=1\r\nB='2' # two\r\n\r\nexport C=\"$A$B\"\r\n",
  }),
  "an env file that refers to the service's variables": web(
    "env_file: [a.env, b.env]\nenvironment: {OWN: own, LATE: }",
    { "a.env": "A=$OWN\nOWN=file\nLATE=file\n", "b.env": "B=$A/$OWN/$P\n", ".env": "P=project\n" },
  ),
  "a missing env file of an inactive service": project(
    "services:\n  web: {image: app}\n  debug: {image: app, profiles: [debug], env_file: none.env}\n",
  ),
  "an optional dependency on an inactive service": project(
    "services:\n  web: {image: app, depends_on: {debug: {condition: service_started, required: false}}}\n" +
      "  debug: {image: app, profiles: [debug]}\n",
  ),
  "COMPOSE_FILE that names a file in another folder": {
    files: {
      ".env": "COMPOSE_FILE=deploy/app.yaml\nA=outer\n",
      "deploy/.env": "A=inner\nB=inner\n",
      "deploy/app.yaml": "services: {web: {image: '$A-$B', volumes: ['./x:/x']}}\n",
    },
  },
  "COMPOSE_DISABLE_ENV_FILE": {
    ...web("hostname: h${A}", { ".env": "A=1\n" }),
    shell: { COMPOSE_DISABLE_ENV_FILE: "true" },
  },
  "nested includes, a file outside the folder, and a file included twice": project(
    "include: [a/compose.yaml, ../shared/db.yaml]\nservices: {web: {image: app, depends_on: [db]}}\n",
    {
      "a/compose.yaml": "include: [../../shared/db.yaml]\nservices: {a: {build: .}}\n",
      "../shared/db.yaml":
        "services: {db: {image: 'db:$TAG', volumes: ['./data:/data'], environment: [TAG]}}\n",
      "../shared/.env": "TAG=17\n",
    },
  ),
  "an env file that both a service and its base list": web(
    "extends: {file: base.yaml, service: base}\nenv_file: a.env",
    {
      "base.yaml": "services: {base: {env_file: [a.env, b.env]}}\n",
      "a.env": "A=a\n",
      "b.env": "A=b\n",
    },
  ),
  "extends through two files": web("extends: {file: a/a.yaml, service: a}", {
    "a/a.yaml": "services: {a: {extends: {file: b/b.yaml, service: b}, volumes: ['./a:/a']}}\n",
    "a/b/b.yaml": "services: {b: {build: ., env_file: b.env, volumes: ['./b:/b']}}\n",
    "a/b/b.env": "B=1\n",
  }),
  "a provider, a model and a config from a variable": project(
    "services:\n  web: {image: app, models: [m], configs: [c], storage_opt: {size: 1G}}\n" +
      "  db: {provider: {type: cloud, options: {size: 2, zones: [a, b]}}}\n" +
      "models: {m: {model: small}}\nconfigs: {c: {environment: C}}\n",
    { ".env": "C=text\n" },
  ),
  "names that are properties of JavaScript objects": project(
    "services:\n  constructor: {image: app, environment: {__proto__: a, toString: b}}\n" +
      "  __proto__: {extends: constructor, environment: {__proto__: !reset null}}\n",
  ),
};

/** The projects that both programs reject, with the line and the message that the loader reports. */
export const invalidCases: Readonly<Record<string, readonly [TestProject, string, RegExp]>> = {
  "an unknown key": [web("restrat: always"), "compose.yaml:4", /Did you mean "restart"/],
  "a number for a string": [web("user: 1000"), "compose.yaml:4", /must be a string, but is an/],
  "a word for a boolean": [web("init: maybe"), "compose.yaml:4", /must be true or false/],
  "a duration without a unit": [web("stop_grace_period: '5'"), "compose.yaml:4", /a duration/],
  "a port out of range": [web("ports:\n- 80\n- 70000:80"), "compose.yaml:6", /published port/],
  "an undefined volume": [web("volumes: [data:/d]"), "compose.yaml:4", /volume "data", which/],
  "an undefined network": [web("networks: [back]"), "compose.yaml:4", /network "back", which/],
  "an undefined service": [web("links: [db]"), "compose.yaml:4", /service "db", which/],
  "a required variable": [web("user: ${U:?who runs it}"), "compose.yaml:4", /U has no value: who/],
  "an unclosed reference": [web("user: ${U"), "compose.yaml:4", /valid variable reference/],
  "an unclosed quote in a command": [web('command: a "b'), "compose.yaml:4", /unclosed quote/],
  "a missing env file": [web("env_file: a.env"), "compose.yaml:4", /"a.env" does not exist/],
  "an invalid line in .env": [web("", { ".env": "A=1\ntwo words\n" }), ".env:2", /assignment/],
  "an error in the override file": [
    web("", override("ports: 80")),
    "compose.override.yaml:3",
    /must be a list/,
  ],
  "an invalid volume that a later volume replaces": [
    web("volumes: ['./a:/a:ro:z', './b:/a']"),
    "compose.yaml:4",
    /too many colons/,
  ],
  "ports that are not a list, in an unused base service": [
    web("extends: {file: a.yaml, service: a}", {
      "a.yaml": "services:\n  a: {}\n  b: {ports: 80}\n",
    }),
    "a.yaml:3",
    /must be a list/,
  ],
  "a service that extends itself": [web("extends: web"), "compose.yaml:4", /forms a cycle/],
  "a file that includes itself": [
    project("include: [compose.yaml]\nservices: {web: {image: app}}\n"),
    "compose.yaml:1",
    /includes itself/,
  ],
  "a dependency cycle": [
    project("services:\n  a: {image: x, depends_on: [b]}\n  b: {image: x, links: [a]}\n"),
    "compose.yaml:3",
    /a → b → a/,
  ],
  "a dependency on an inactive service": [
    project("services:\n  a: {image: x, depends_on: [b]}\n  b: {image: x, profiles: [debug]}\n"),
    "compose.yaml:2",
    /Enable the profile "debug"/,
  ],
  "a service without an image": [project("services:\n  a: {}\n"), "compose.yaml:2", /no image/],
  "an empty last document": [
    project("services: {a: {image: x}}\n---\n"),
    "compose.yaml:2",
    /document is empty/,
  ],
};
