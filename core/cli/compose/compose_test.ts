import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import type { Problem } from "../../base/mod.ts";

const web = "services:\n  web:\n    image: registry.example.org/web:${TAG:-1}\n";
const template = `tosca_definitions_version: tosca_2_0
service_template:
  node_templates: {}
`;

function run(line: string, files: Record<string, string>, env: Record<string, string> = {}) {
  return runInMemory(line.split(" "), { files, env });
}

Deno.test("a mistyped compose file, a folder without one, and Compose options for a template are explained", async () => {
  const files = { "shop/compose.yaml": web, "notes/todo.txt": "", "app.yaml": template };
  const cases: readonly (readonly [string, number, RegExp])[] = [
    ["shop/compose.yml --profile debug", 3, /Did you mean "shop\/compose.yaml"\?/],
    ["notes", 3, /The folder has no compose.yaml/],
    ["app.yaml --in-place", 2, /Cannot use --in-place without a compose file/],
    ["--ignore ports", 2, /Cannot use --ignore without a compose file/],
    ["shop --env-file missing.env", 3, /missing.env/],
  ];
  for (const [words, code, message] of cases) {
    const result = await run(`service deploy shop ${words}`, files);
    deepEqual([result.code, result.stdout, result.written.size], [code, "", 0], words);
    match(result.stderr, message);
  }
});

Deno.test("a folder means its template if it has one, and otherwise its compose project", async () => {
  const validate = async (files: Record<string, string>) =>
    (await run("tosca validate shop", files)).stdout;
  match(await validate({ "shop/docker-compose.yml": web }), /^shop is valid/);
  match(
    await validate({ "shop/.env": "COMPOSE_FILE=a.yaml", "shop/a.yaml": web }),
    /^shop is valid/,
  );
  match(
    await validate({ "shop/compose.yaml": web, "shop/a.yaml": template }),
    /^shop\/a.yaml is valid/,
  );
});

Deno.test("the tosca commands read a compose file, with its variables and profiles", async () => {
  const debug = "  debug:\n    image: registry.example.org/debug:1\n    profiles: [tools]\n";
  const files = { "stack.yml": web + debug };
  doesNotMatch((await run("tosca graph stack.yml", files)).stdout, /debug/);
  match((await run("tosca graph stack.yml --profile tools", files)).stdout, /debug/);
  match((await run("tosca compile stack.yml", files, { TAG: "2" })).stdout, /web:2/);
  const { stdout } = await run("tosca explain stack.yml web --input TAG=3", files);
  match(stdout, /image = .*web:3.*\n.*, stack.yml:3\n/);
  match((await run("import stack.yml --to -", files, { TAG: "4" })).stdout, /default: "4"/);
});

Deno.test("a variable that the project does not use gets a warning", async () => {
  const files = { "compose.yaml": `${web}    environment: [LANGUAGE]\n` };
  const { code, stderr } = await run("tosca graph . --input TAGS=2 --input LANGUAGE=mn", files);
  deepEqual([code, stderr.match(/what:/g)?.length], [0, 1]);
  match(stderr, /"TAGS"[^]*Did you mean "TAG"\?/);
});

Deno.test("an error names a line that contains a password, but does not print it", async () => {
  const files = {
    "compose.yaml": `${web}    env_file: web.env\n`,
    "web.env": "# Keys\napi[key].password=sesame-one\n",
  };
  const { code, stdout, stderr } = await run("tosca validate .", files);
  equal(code, 3);
  match(stderr, /^web.env:2: IMPORT_UNSUPPORTED\n {2}what/);
  const broken = await run("tosca validate .", { ...files, "web.env": 'PASSWORD="sesame-one\n' });
  match(broken.stderr, /^web.env:1: /);
  doesNotMatch(stdout + stderr + broken.stderr, /sesame/);
});

Deno.test("an invalid generated template is reported at the compose line, and import writes nothing", async () => {
  const app =
    "  app: { image: app, depends_on: { web: { condition: service_completed_successfully } } }\n";
  const files = { "compose.yaml": `${web}    restart: on-failure:5000\n${app}` };
  const imported = await run("import compose.yaml", files);
  deepEqual([imported.code, imported.written.size], [3, 0]);
  match(imported.stderr, /^compose.yaml:4:5: IMPORT_INVALID\n {2}4 \| {5}restart/);
  const { stderr } = await run("tosca validate compose.yaml", files);
  match(stderr, /^compose.yaml:4:5: TOSCA_\w+\n {2}4 \| {5}restart/);
});

Deno.test("the agent's warnings get fixes and locations that suit a compose file", async () => {
  const warning = { severity: "warning", fix: "Add a node of type Directory" } as const;
  const unkept: Problem = { ...warning, code: "AGENT_DATA_UNKEPT", what: "Data is lost" };
  const spans: Problem = {
    ...warning,
    code: "PLAN_NETWORK_SPANS",
    what: "The network extends to 2 hosts",
    where: { subject: "net" },
    fix: "Allow that port",
  };
  const renames: Problem = { ...spans, where: { subject: "web-0" }, fix: "Rename the node" };
  const deploy = async (problems: Problem[]) => {
    const agent = fakeAgent({
      services: {
        deploy: () => Promise.resolve({ generation: 1, changed: true, problems }),
        async *follow() {
          const progress = { at: "", message: "", done: 1, total: 1 };
          yield { ...progress, kind: "phase", problem: unkept };
          yield { ...progress, kind: "settled" };
        },
      },
    });
    const connection = serveInMemory(agent);
    const words = ["service", "deploy", "shop", "compose.yaml"];
    return (await runInMemory(words, { files: { "compose.yaml": web }, connection })).stderr;
  };
  for (const problems of [[spans], [spans, unkept]]) {
    const stderr = await deploy(problems);
    match(stderr, /PLAN_NETWORK_SPANS[^]*Mount a named volume/);
    doesNotMatch(stderr, /Directory|To change the template|compose.yaml:2:/);
  }
  match(await deploy([renames]), /compose.yaml:2:[^]*Rename the node/);
});
