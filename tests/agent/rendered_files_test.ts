/** Tests of files that are rendered from the targets of a node's relationships. */
import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { type Agent, toscaLanguage } from "../../core/agent/mod.ts";
import { JinjaRenderer } from "../../core/platform/jinja/mod.ts";
import {
  type AgentProcess,
  SimulatedHost,
  uploadOf,
} from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const ref = { namespace: "default", service: "shop" };
const file = "/own/data/khutulun.shop.balancer-0/web.cfg";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    http: { type: Port, properties: { from: 20000, to: 20009 } }
    web:
      type: Process
      properties: { command: [ web ] }
      requirements: [ { port: http } ]
    balancer:
      type: Process
      properties: { command: [ client, { $get_artifact: [ SELF, config ] } ] }
      artifacts:
        config: { type: RenderedFile, file: web.cfg.j2, properties: { check: [ accepts, "%s" ] } }
      requirements: [ { connection: { node: web, relationship: Connections } } ]
  policies:
    - copies: { type: Redundancy, targets: [ web ], properties: { min: 1, max: 1 } }
`;

/** Waits for a deploy to finish, and returns its progress messages as JSON. */
async function follow({ handlers }: Agent, generation: number): Promise<string> {
  const { signal } = new AbortController();
  return JSON.stringify(await Array.fromAsync(handlers.services.follow(ref, generation, signal)));
}

/** Runs an agent with the real Jinja renderer. Virtual time is paused during rendering. */
async function withAgent(
  run: (host: SimulatedHost, life: AgentProcess) => Promise<void>,
): Promise<void> {
  const jinja = new JinjaRenderer();
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({}, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  host.surroundings = {
    renderer: {
      render: (file, values) => {
        const letGo = host.clock.hold();
        return jinja.render(file, values).finally(letGo);
      },
      close: () => jinja.close(),
    },
    commands: {
      accepts: ([, path], { disk }) => {
        const found = disk.find(path);
        const text = found?.kind === "file" ? new TextDecoder().decode(found.bytes) : "";
        return text.includes("bad") ? { exit: 1, stderr: "line 1: bad" } : {};
      },
    },
  };
  const life = await host.start();
  await run(host, life);
  await life.stop();
}

Deno.test("a rendered file lists the current replicas, and its program restarts when the replicas change", () =>
  withAgent(async (host, { agent }) => {
    const { deploy } = agent.handlers.services;
    const upload = (text: string) => uploadOf({ "shop.yaml": template, "web.cfg.j2": text });
    const text = "{% for each in to.web %}\n{{ each.instance }}:{{ each.port }}\n{% endfor %}\n";
    const first = await host.clock.run(
      deploy({ ref, template: { upload: upload(text) } }),
    );
    deepEqual(first.problems, []);
    const step = first.plan!.hosts[0].steps.find(({ why }) => why.startsWith("render"))!;
    equal(step.why, 'render "web.cfg" of balancer-0');
    const written = "write" in step.do ? step.do.write : undefined;
    deepEqual([written?.path, written?.mode, written?.check], [file, "0644", ["accepts", "%s"]]);
    await host.clock.run(follow(agent, first.generation));
    match(host.files()[file], /^web-0:2000\d\n$/);
    const client = () => host.machine.running().find(({ argv }) => argv[0] === "client")!;
    deepEqual(client().argv, ["client", file]);
    const { pid } = client();
    await host.clock.advance(60_000);
    equal(client().pid, pid, "what stays as it is restarts nothing");

    const scaled = await host.clock.run(deploy({ ref, scale: { web: 2 } }));
    await host.clock.run(follow(agent, scaled.generation));
    await host.clock.advance(60_000);
    match(host.files()[file], /^web-0:2000\d\nweb-1:2000\d\n$/);
    notEqual(client().pid, pid);

    const before = host.files()[file];
    const wrong = await host.clock.run(
      deploy({ ref, template: { upload: upload("\n{{ to.wep }}") } }),
    );
    match(wrong.problems[0].why!, /web\.cfg\.j2:2:4: "to\.wep" is undefined/);
    equal(wrong.changed, false);
    const bad = { ref, template: { upload: upload("bad") }, scale: { web: 2 } };
    const refused = await host.clock.run(deploy(bad));
    match(await host.clock.run(follow(agent, refused.generation)), /line 1: bad/);
    // The template specifies only one replica, so the second replica is started again.
    await host.clock.advance(60_000);
    equal(host.files()[file], before, "all is as before");
  }));

Deno.test("a file that refers to a removed replica does not fail the plan, but the change is rolled back", () =>
  withAgent(async (host, { agent }) => {
    const { deploy } = agent.handlers.services;
    const files = { "shop.yaml": template, "web.cfg.j2": "{{ all.web[1].instance }}" };
    const request = { ref, template: { upload: uploadOf(files) }, scale: { web: 2 } };
    const first = await host.clock.run(deploy(request));
    await host.clock.run(follow(agent, first.generation));
    equal(host.files()[file], "web-1");
    const fewer = { ref, scale: { web: 1 } };
    const scaled = await host.clock.run(deploy(fewer));
    deepEqual(scaled.problems.map(({ severity }) => severity), ["warning"]);
    equal(scaled.changed, true);
    const end = await host.clock.run(follow(agent, scaled.generation));
    match(end, /AGENT_ROLLED_BACK.*all\.web\[1\].* is undefined/);
    equal(host.files()[file], "web-1", "its program runs on with what it has");
  }));
