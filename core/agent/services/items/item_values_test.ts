import { deepEqual } from "node:assert/strict";
import { helloGraph } from "../../../../tests/support/fixtures/hello_graph.ts";
import { models } from "../../../../tests/support/plugins/model_plugins.ts";
import { SimulatedHost, uploadOf } from "../../../../tests/support/simulation/simulated_host.ts";
import { helloRequest } from "../../../../tests/support/simulation/simulated_service.ts";
import type { PluginModel } from "../../../sim/mod.ts";

const manifest = `
name: gates
version: 0.1.0
contract: 1
realises: { nodes: [ Gate ] }
commands: [ { spawn: [ "**" ] }, { attach: [ tail, "**" ] } ]
reads: [ "{runtime}/*.pid", "/proc/*/stat" ]
writes: [ "{data}/**", "{runtime}/*.pid", "{logs}/*.log" ]
`;

Deno.test("a template-defined property reaches the plugin for the custom type, but not plugins for built-in types", async () => {
  const told = new Map<string, string>();
  const noting = (name: string): PluginModel => (request, host) => {
    for (const { id, properties, relations } of request.verb === "reconcile" ? request.items : []) {
      const user = id === "web-0"
        ? properties
        : relations.find(({ other }) => other.id === "web-0")?.other.properties;
      if (user) told.set(`${name} ${id}`, `${user.greeting} ${user.cpu_limit}`);
    }
    return models[name in models ? name : "process"](request, host);
  };
  const host = new SimulatedHost({}, {
    process: noting("process"),
    tcp: noting("tcp"),
    gates: noting("gates"),
  });
  await host.seed();
  const { agent: { handlers: { packages, services } } } = await host.start();
  const properties = { cpu_limit: 2, greeting: "hello", secret_values: { TOKEN: "no secret" } };
  const text = helloGraph({ isAlone: true, properties }).replace(
    '["org.khutulun:1.0::Process"]',
    '["Gate","org.khutulun:1.0::Process","org.khutulun:1.0::Workload"],"own":["cpu_limit","secret_values"]',
  );
  const template = { upload: uploadOf({ "service.yaml": text, "serve.sh": "#!/bin/sh\n" }) };
  const deploy = async () => {
    await host.clock.run(services.deploy({ ...helloRequest(), template }));
    await host.clock.advance(20_000);
    return [...told].map((each) => each.join(": ")).sort();
  };
  deepEqual(await deploy(), ["process web-0: hello undefined", "tcp http-0: hello undefined"]);
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "gates" });
  await host.clock.run(packages.register("plugin", files, { namespace: "common" }));
  deepEqual((await deploy())[0], "gates web-0: hello 2");
});
