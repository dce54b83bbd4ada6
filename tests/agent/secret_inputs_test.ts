/** Tests that no API response, event or status contains the value of a secret input. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { type DeployRequest, toscaLanguage } from "../../core/agent/mod.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef as ref } from "../support/simulation/simulated_service.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;

/** The values are longer than any abbreviation in a message, and each has `tiger` at both ends. */
const passwordOf = (name: string) => `tiger-${name} "$%'\\${"x".repeat(600)}tiger`;
const [first, second] = ["first", "second"].map(passwordOf);

function requestOf(password: string, { isMarked = true, policy = "" } = {}): DeployRequest {
  const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  inputs:
    password: { type: string, metadata: { khutulun.secret: ${isMarked} } }
    user: { type: string, default: shopkeeper }
  node_templates:
    web:
      type: Process
      properties:
        command: [ web, { $get_input: password } ]
        environment:
          PASSWORD: { $get_input: password }
          URL: { $concat: [ "db://", { $get_input: user }, ":", { $get_input: password }, "@db" ] }
  outputs:
    url: { value: { $get_property: [ web, environment, URL ] } }
  policies: [ ${policy} ]
`;
  return { ref, template: { upload: uploadOf({ "shop.yaml": template }) }, inputs: { password } };
}

/** The program `web` prints its password and fails if the password contains `wrong`. */
async function startHost() {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded(
    {
      program: (_argv, { PASSWORD = "" }) =>
        PASSWORD.includes("wrong")
          ? { exitsAfterMs: 10, exitCode: 1, output: `denied: ${encodeURIComponent(PASSWORD)}\n` }
          : {},
    },
    {},
    new Map([["org.khutulun:1.0", files]]),
  );
  host.language = toscaLanguage();
  const probe = (argv: readonly string[]) => ({ exit: 1, stderr: `rejected ${argv.at(-1)}` });
  host.surroundings = { commands: { probe } };
  const life = await host.start();
  const { handlers } = life.agent;
  const deploy = (request: DeployRequest) =>
    host.clock.run((async () => {
      const answer = await handlers.services.deploy(request);
      ok(answer.changed, JSON.stringify(answer.problems));
      return { answer, end: await follow(handlers, answer.generation) };
    })());
  const views = () =>
    host.clock.run(Promise.all([
      handlers.services.get(ref),
      handlers.services.list(),
      handlers.services.options(ref),
      handlers.services.outputs(ref),
      handlers.services.history(ref),
      handlers.services.instances({}),
      handlers.services.script({ ref }),
      handlers.services.restart(ref, [], { dryRun: true }),
      handlers.services.delete(ref, { dryRun: true }),
      handlers.why("hello", "default"),
      handlers.why("hello/web-0", "default"),
      handlers.board(),
    ]));
  const stored = () =>
    Object.entries(host.files()).filter(([path]) => /^\/state\/.*(observed|events)/.test(path));
  return { host, life, handlers, deploy, views, stored };
}

/** Skips `saved`, which repeats the caller's own request. */
function assertHidden(shown: unknown): string {
  const text = JSON.stringify(shown, (key, value) => key === "saved" ? undefined : value);
  equal(/.{0,200}tiger.{0,20}/.exec(text)?.[0], undefined);
  return text;
}

Deno.test("a secret input reaches its program through a change and a rollback, and is never shown", async () => {
  const { host, life, handlers, deploy, views, stored } = await startHost();
  const { services } = handlers;
  const running = () => host.machine.running().map(({ env }) => env.PASSWORD);
  assertHidden(await deploy(requestOf(first)));
  deepEqual(running(), [first]);
  ok((await host.clock.run(services.plan(requestOf(first)))).isUpToDate);

  const plan = await host.clock.run(services.plan({ ref, inputs: { password: second } }));
  match(assertHidden(plan), /changes from .{0,2}\[redacted\].{0,2} to .{0,2}\[redacted\]/);
  const saved = { ref, plan: plan.saved };
  assertHidden(await deploy(saved));
  deepEqual(running(), [second]);

  const back = await host.clock.run(services.rollback(ref, {}));
  assertHidden([back, await host.clock.run(follow(handlers, back.generation))]);
  deepEqual(running(), [first]);

  const all = await views();
  assertHidden([all, stored(), life.logger.lines]);
  const [detail, , , outputs, history, , { script }] = all;
  deepEqual(detail.inputs, { password: "[redacted]" });
  deepEqual(outputs, { url: "db://shopkeeper:[redacted]@db" });
  deepEqual(history[1].changes, ["input password: [redacted] → [redacted]"]);
  match(script.split("\n")[1], /^echo 'Replace each .* exit 1$/);
  await life.stop();
});

Deno.test("marking an input hides its earlier values, also after a rollback to the unmarked template", async () => {
  const { host, life, handlers, deploy, views } = await startHost();
  await deploy(requestOf(first, { isMarked: false }));
  deepEqual((await host.clock.run(handlers.services.get(ref))).inputs, { password: first });
  assertHidden(await deploy(requestOf(second)));
  const back = await host.clock.run(handlers.services.rollback(ref, {}));
  await host.clock.run(follow(handlers, back.generation));
  assertHidden([back, await views()]);
  await life.stop();
});

Deno.test("the log of a failed program and the output of a failed health check are redacted before they are stored", async () => {
  const command = "[ probe, { $get_input: password } ]";
  const policy =
    `{ check: { type: HealthCheck, targets: [ web ], properties: { command: ${command} } } }`;
  const cases = [
    [requestOf(passwordOf("wrong")), /denied: \[redacted\]/],
    [requestOf(first, { policy }), /rejected \[redacted\]/],
  ] as const;
  for (const [request, excerpt] of cases) {
    const { life, deploy, views, stored } = await startHost();
    match(assertHidden(await deploy(request)), excerpt);
    match(assertHidden(await views()), excerpt);
    match(assertHidden(stored()), excerpt);
    assertHidden(life.logger.lines);
    await life.stop();
  }
});
