/** Tests of an agent's DNS responses for its services. */
import assert from "node:assert/strict";
import { type Agent, type DeployAnswer, toscaLanguage } from "../../core/agent/mod.ts";
import { readReply, writeQuestion } from "../../core/mesh/_dns_examples.ts";
import type { TransportListener, Transports } from "../../core/ports/mod.ts";
import { loneTransports } from "../../core/sim/mod.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const place = { host: "127.0.0.1", port: 7953 };
const types = { a: 1, srv: 33 };

const shop = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    http: { type: Port, properties: { from: 20000, to: 20009 } }
    web:
      type: Process
      properties: { command: [ web ] }
      requirements: [ { port: http } ]
    job: { type: Process, properties: { command: [ web ] } }
    first: { type: Port }
    api_1: { type: Process, properties: { command: [ web ] }, requirements: [ { port: first } ] }
    second: { type: Port }
    api.1: { type: Process, properties: { command: [ web ] }, requirements: [ { port: second } ] }
`;

/** Returns a fake network with one DNS client that waits for each reply. */
function asking() {
  let listener: TransportListener | undefined;
  const replies: ((bytes: Uint8Array) => void)[] = [];
  const transports: Transports = {
    listen(at, each) {
      if (at.port !== place.port) return loneTransports.listen(at, each);
      listener = each;
      const close = () => Promise.resolve(listener = undefined);
      const sendPacket = (_to: unknown, bytes: Uint8Array) => replies.shift()!(bytes);
      const dial = () => Promise.reject(new Error("nobody is there"));
      return Promise.resolve({ local: at, sendPacket, dial, close });
    },
  };
  const ask = (name: string, type = types.a): Promise<Uint8Array> =>
    new Promise((resolve) => {
      replies.push(resolve);
      const question = writeQuestion(`${name}.test.khutulun.internal`, { type });
      listener!.packet({ host: "127.0.0.1", port: 5_353 }, question);
    });
  return { transports, ask, isListening: () => listener !== undefined };
}

Deno.test("an agent resolves the DNS names of its services and hosts, and no other names", async () => {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({}, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  Object.assign(host.options.listen, { names: place });
  const { transports, ask, isListening } = asking();
  host.surroundings = { transports: () => transports };
  const { agent, stop } = await host.start();
  await host.clock.advance(0); // The DNS controller opens the port in the background.
  const found = async (name: string, type?: number) => {
    const { code, answers } = readReply(await host.clock.run(ask(name, type)));
    return code === 0 ? answers.map((each) => each.split(" ").slice(2).join(" ")) : code;
  };
  const noSuchName = 3;

  assert.deepEqual(await found("alpha"), ["10.0.0.1"]);
  assert.equal(await found("web.shop"), noSuchName);
  const { plan } = await deploy(host, agent);
  assert.deepEqual(await found("web.shop"), ["10.0.0.1"]);
  assert.deepEqual(await found("web-1.shop.default"), ["10.0.0.1"]);
  const ports = await found("_http._tcp.web.shop", types.srv);
  const claimed = plan!.service.instances.filter(({ vertex }) => vertex === "http")
    .map(({ index, claims }) => `${claims[0].key} web-${index}.shop.test.khutulun.internal`);
  assert.deepEqual(new Set(ports instanceof Array ? ports : []), new Set(claimed));
  assert.deepEqual([await found("shop"), await found("default")], [[], []]);
  assert.equal(await found("job.shop"), noSuchName);
  assert.equal(await found("api-1.shop"), noSuchName);
  const { lines } = await host.clock.run(agent.handlers.why("shop", "default"));
  assert.equal(lines.at(-1), 'Nodes "api_1" and "api.1" would share the DNS name "api-1"');
  await stop();
  assert.equal(isListening(), false);
});

async function deploy(host: SimulatedHost, { handlers }: Agent): Promise<DeployAnswer> {
  const ref = { namespace: "default", service: "shop" };
  const template = { upload: uploadOf({ "service.yaml": shop }) };
  const answer = await host.clock.run(
    handlers.services.deploy({ ref, template, scale: { web: 2 } }),
  );
  assert.deepEqual(answer.problems, []);
  await host.clock.advance(10_000);
  return answer;
}
