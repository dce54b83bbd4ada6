/** Tests deploys that fail because of the host: each reports one problem with its cause, and an exit code. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const head = `tosca_definitions_version: tosca_2_0
imports:
- profile: org.khutulun:1.0
service_template:
  node_templates:
`;

Deno.test("service deploy refuses a command that is not installed on the host, before changing anything", () =>
  RealAgent.withRunning(async (agent) => {
    const path = await agent.write(
      "in/a.yaml",
      `${head}    web: {type: Process, properties: {command: [no-such-command]}}\n`,
    );
    const before = agent.state();
    const { code, stderr } = await agent.run(["service", "deploy", "a", path]);
    assert.equal(code, 1);
    assert.match(stderr, /PLAN_REFUSED\n.*"web-0".*\n.*"no-such-command" is not installed\n/);
    assert.deepEqual(agent.state(), before);
  }));

Deno.test("service deploy names the process that holds a requested port", () =>
  RealAgent.withRunning(async (agent) => {
    const listener = Deno.listen({ port: 0 });
    const { port } = listener.addr as Deno.NetAddr;
    const path = await agent.write(
      "in/a.yaml",
      `${head}    http: {type: Port, properties: {port: ${port}}}
    web:
      type: Process
      properties: {command: [sleep, "1000"]}
      requirements: [{port: http}]
`,
    );
    const before = agent.state();
    const { code, stderr } = await agent.run(["service", "deploy", "a", path]);
    listener.close();
    assert.equal(code, 1);
    assert.match(
      stderr,
      new RegExp(`PLAN_REFUSED\\n.*\\n.*port ${port} is held by .*pid ${Deno.pid}`),
    );
    assert.deepEqual(agent.state(), before);
  }));

Deno.test("service deploy shows the last ten output lines of a process that exits immediately", () =>
  RealAgent.withRunning(async (agent) => {
    const script = "for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo line $i; done; exit 7";
    const path = await agent.write(
      "in/a.yaml",
      `${head}    web: {type: Process, properties: {command: [sh, -c, "${script}"]}}\n`,
    );
    const { code, stderr } = await agent.run(["service", "deploy", "a", path]);
    assert.equal(code, 1);
    assert.match(stderr, /AGENT_PROCESS_DIED\n {2}what: Instance "web-0" has failed\n/);
    assert.deepEqual(
      stderr.match(/line \d+/g),
      [3, 4, 5, 6, 7, 8, 9, 10, 11, 12].map((number) => `line ${number}`),
    );
  }));

Deno.test("on Ctrl-C, service deploy reports that the deploy continues in the agent", () =>
  RealAgent.withRunning(async (agent) => {
    const path = await agent.write(
      "in/a.yaml",
      `${head}    slow: {type: Process, properties: {command: [sleep, "1000"]}}
  policies:
  - never:
      type: HealthCheck
      targets: [slow]
      properties: {command: [test, -e, ${agent.directory}/allowed], interval: 1 s}
`,
    );
    const { code, stderr } = await agent.run(["service", "deploy", "a", path], {
      during: async (child, output) => {
        // Once the command prints progress, the agent has accepted the deploy.
        await eventually(() => /slow-0/.test(output().stderr));
        child.kill("SIGINT");
      },
    });
    assert.equal(code, 130, stderr);
    assert.match(
      stderr,
      /The deploy continues in the agent\. To follow it: .*\nTo undo it: .* delete --root \S+ a\n$/,
    );
    const why = async () => (await agent.run(["why", "a"])).stdout;
    await eventually(async () => /health check/.test(await why()));
    assert.match(
      await why(),
      /slow-0 is starting since \d{4}-\S+Z: its health check failed: "test -e \S+" .*1/,
    );
    await agent.write("allowed", "");
    await eventually(async () => (await agent.ask("service", "show", "a")).phase === "ready");
  }));
