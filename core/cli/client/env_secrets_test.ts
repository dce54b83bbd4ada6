import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    web:
      type: Process
      properties:
        command: [serve]
        secret_values: { API_KEY: shop--api-key, SALT: shop--salt, MAIL_PASSWORD: mail-password }
`;

/** Deploys the template, and returns the secrets of each request that the agent received. */
async function deploy(service: string, dotenv: string) {
  const sent: unknown[] = [];
  const agent = fakeAgent({
    services: {
      deploy: ({ secrets }) => {
        sent.push(secrets);
        return Promise.resolve({ generation: 1, changed: true, problems: [] });
      },
    },
  });
  const words = ["service", "deploy", service, "app.yaml", "--env-file", ".env", "--no-wait"];
  const files = { "app.yaml": template, ".env": dotenv };
  return { ...await runInMemory(words, { files, connection: serveInMemory(agent) }), sent };
}

Deno.test("--env-file stores only the service's own secrets that the template uses", async () => {
  const { code, stderr, sent } = await deploy(
    "shop",
    "API_KEY=hunter2\nMAIL_PASSWORD=a\nTOKEN=b\n",
  );
  deepEqual([code, sent], [0, [{ "shop--api-key": btoa("hunter2") }]], stderr);
});

Deno.test("--env-file does not change the secrets of the service for which the template was written", async () => {
  const { code, stderr, sent } = await deploy("staging", "API_KEY=hunter2\n");
  deepEqual([code, sent], [2, []]);
  match(stderr, /only if the template uses the secret "staging--api-key"/);
});

Deno.test("--env-file refuses a password that would be misread, and does not print it", async () => {
  for (const line of ["SALT=ab$hunter3", 'SALT="hunter3', "SALT=hunter3${"]) {
    const { code, stderr, sent } = await deploy("shop", `API_KEY=hunter2\n${line}\n`);
    equal(code, 3, line);
    deepEqual(sent, []);
    match(stderr, /\.env:2/);
    doesNotMatch(stderr, /hunter/);
  }
});
