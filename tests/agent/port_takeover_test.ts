/** Tests of a service that replaces an existing systemd service on the same port. */
import assert from "node:assert/strict";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { unitDirectory } from "../support/simulation/service_lifecycle.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;

function requestOf(properties: object) {
  const port = { name: "port", index: 0, target: "http", capability: "reservable" };
  const graph = {
    format: 1,
    policies: [],
    outputs: {},
    vertexes: [{
      id: "web",
      name: "web",
      index: 0,
      count: 1,
      types: [typed("Process"), typed("Workload")],
      properties: { command: ["/bin/serve"], ...properties },
      edges: [{ ...port, types: [typed("Reserves"), typed("Dependency")] }],
    }, {
      id: "http",
      name: "http",
      index: 0,
      count: 1,
      types: [typed("Port")],
      metadata: { "khutulun.follows": "instance" },
      properties: { port: 80, protocol: "tcp" },
    }],
  };
  const upload = uploadOf({ "service.yaml": JSON.stringify(graph) });
  return { ref: helloRef, template: { upload } };
}

const nginx = "[Service]\nExecStart=nginx\n\n[Install]\nWantedBy=multi-user.target\n";

Deno.test("a process takes over the port of the service that it replaces on the first attempt, and yields the port if that service is restarted", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded(() => ({ listens: ["tcp/80"] }));
    const { machine, clock } = host;
    const running = () => machine.running().map(({ argv }) => argv[0]);
    const byHand = (...words: string[]) => machine.systemd!.run(["systemctl", ...words, "nginx"]);
    machine.disk.writeNew(`${unitDirectory}/nginx.service`, new TextEncoder().encode(nginx), 0o644);
    byHand("enable", "--now");
    const life = await host.start();
    const { handlers } = life.agent;
    const { services } = handlers;

    const refused = await clock.run(services.deploy(requestOf({})));
    assert.match(refused.problems[0].fix!, /"replaces"/);
    const { generation } = await clock.run(services.deploy(requestOf({ replaces: "nginx" })));
    const end = await clock.run(follow(handlers, generation));
    assert.deepEqual([end?.kind, running()], ["settled", ["/bin/serve"]], end?.problem?.why);

    const stopped = await clock.run(services.stop(helloRef, {}));
    await clock.run(follow(handlers, stopped.generation));
    byHand("start");
    const started = await clock.run(services.start(helloRef, {}));
    const held = await clock.run(follow(handlers, started.generation));
    assert.deepEqual([held?.kind, running()], ["failed", ["nginx"]]);
    assert.match(held?.problem?.why ?? "", /Port 80 is held by nginx/);
    await life.stop();
  });
});
