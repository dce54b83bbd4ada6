/** Fills an agent with services that have sites, data and clients. */
import { existsSync } from "node:fs";
import { writeYaml } from "../../../core/yaml/mod.ts";
import { type SiteHolderSpec, staleMsMax } from "../../../core/store/mod.ts";
import type { BenchAgent } from "./agent.ts";
import { copyService } from "./copy_service.ts";
import { sleep, untilQuiet } from "./process_stats.ts";

const namespace = "default";
/** Below the range of automatic ports. */
const firstPort = 10_000;

const otherHosts: readonly string[] = Array.from({ length: 10 }, (_, index) => `host-${index}`);
export const heartbeatMs = 1_000;
const settleMs = 10_000;

const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:`;

/** Another value of the input `version` restarts the process. */
const serverTemplate = `${head}
  inputs:
    version: { type: string, default: "0" }
    path: { type: string }
    site: { type: string }
  node_templates:
    http: { type: Port, properties: { sites: [ { $get_input: site } ] } }
    rows: { type: Directory, properties: { path: { $get_input: path } } }
    main:
      type: Process
      properties:
        command: [ sleep, "3600" ]
        environment: { VERSION: { $get_input: version } }
        secrets: { PASSWORD_FILE: password }
      capabilities: { connectable: { directives: [ internal, external ] } }
      requirements: [ { port: http }, { directory: rows } ]
  policies:
  - accounts:
      type: Offer
      targets: [ main ]
      properties: { url: "sql://{name}:{password}@{endpoint}", passwords: { app: password } }
  - at-once: { type: Update, targets: [ main ], properties: { min_uptime: 0 s } }
`;

const clientTemplate = `${head}
  node_templates:
    db: { type: Account, properties: { service: shop, name: app, variable: URL } }
    main:
      type: Process
      properties: { command: [ sleep, "3600" ] }
      requirements: [ { connection: db } ]
`;

const frontTemplate = `${head}
  node_templates:
    proxy: { type: Process, properties: { command: [ sleep, "3600" ], serves_sites: true } }
`;

/** The service `s0`, with a site, a port and a data directory. It connects to the service `s1`. */
function neighbourTemplate(directory: string): string {
  return `${head}
  node_templates:
    http: { type: Port, properties: { port: ${firstPort}, sites: [ s0.example.org ] } }
    rows: { type: Directory, properties: { path: ${directory}/srv/s0 } }
    other: { type: Elsewhere, properties: { service: s1, node: main } }
    main:
      type: Process
      properties: { command: [ sleep, "3600" ] }
      capabilities: { connectable: { directives: [ internal, external ] } }
      requirements: [ { port: http }, { directory: rows }, { connection: other } ]
`;
}

/** The services that must be deleted to stop their processes, in this order. */
export const runningServices: readonly string[] = ["one-more", "client-1", "client-2", "shop"];

/**
 * Deploys `shop`, two clients of its account, and a stopped front. Then adds neighbours until `shop` is beside `count` other services.
 * The neighbours form a ring, so that each neighbour has a client.
 *
 * The neighbours are stopped, and are placed on ten hosts that exist only in the state. The caller must call `writeHeartbeats`
 * every `heartbeatMs`, or else the agent starts a failover.
 */
export async function fillWithNeighbours(agent: BenchAgent, count: number): Promise<void> {
  const deploy = async (service: string, template: string, inputs = {}): Promise<number> => {
    await agent.register(`for-${service}`, template);
    return await agent.deploy(service, `for-${service}`, inputs);
  };
  const stop = async (name: string): Promise<void> => {
    const { generation } = await agent.client.call("stop", { path: { namespace, name }, body: {} });
    await agent.settled(name, generation);
  };
  const secret = { path: { namespace, name: "password" }, body: { base64: btoa("open sesame") } };
  await agent.client.call("setSecret", secret);
  await agent.settled("shop", await deploy("shop", serverTemplate, inputsOf(agent, "shop")));
  for (const name of ["client-1", "client-2"]) {
    await agent.settled(name, await deploy(name, clientTemplate));
  }
  await deploy("front", frontTemplate);
  await stop("front");
  await deploy("s0", neighbourTemplate(agent.directory));
  await stop("s0");
  const state = `${agent.directory}/state`;
  const [{ name: host }] = Deno.readDirSync(`${state}/hosts`);
  const names = Array.from(
    { length: count - ["client-1", "client-2", "front"].length },
    (_, index) => `s${index}`,
  );
  const copies = names.map((name, index) => ({
    s0: name,
    s1: names[(index + 1) % names.length],
    [firstPort]: String(firstPort + index),
    [host]: otherHosts[index % otherHosts.length],
  })).slice(1);
  await agent.restart(() => {
    copyService([state], ["s0", String(firstPort)], copies);
    writeHosts(state, host);
    writeSiteClaims(state, names);
  });
}

/**
 * Waits until a filled agent is idle, and trusts its cached listings. A restart with cached summaries spares the agent a reconcile pass
 * for each neighbour.
 */
export async function untilSettled(agent: BenchAgent): Promise<void> {
  await sleep(staleMsMax + settleMs);
  await agent.client.call("services", { query: {} });
  await agent.restart();
  await untilQuiet(agent.pid);
}

let versions = 0;

/** Deploys a new version of `shop`, or of a similar service with another site, and waits until its new process is ready. */
export async function deployServer(agent: BenchAgent, name: string): Promise<void> {
  await agent.settled(name, await agent.deploy(name, "for-shop", inputsOf(agent, name)));
}

function inputsOf({ directory }: BenchAgent, name: string): Record<string, string> {
  const version = `v${versions++}`;
  return { version, path: `${directory}/srv/${name}`, site: `${name}.example.org` };
}

export function writeHeartbeats({ directory }: Pick<BenchAgent, "directory">): void {
  for (const host of otherHosts) {
    const folder = `${directory}/state/hosts/${host}`;
    if (!existsSync(`${folder}/host.yaml`)) continue;
    const [, boot] = /^ {2}boot: "?([^"\n]+)/m.exec(Deno.readTextFileSync(`${folder}/host.yaml`))!;
    Deno.writeTextFileSync(
      `${folder}/heartbeat`,
      `${boot} ${Date.now()} ${new Date().toISOString()}\n`,
    );
  }
}

/** Copies the document of the agent's host, without its endpoints. */
function writeHosts(state: string, original: string): void {
  const text = Deno.readTextFileSync(`${state}/hosts/${original}/host.yaml`)
    .replace(/^digest: .*\n/m, "").replace(/^( {2}(api|gossip)): .*$/gm, '$1: ""');
  for (const host of otherHosts) {
    Deno.mkdirSync(`${state}/hosts/${host}`, { recursive: true });
    Deno.writeTextFileSync(
      `${state}/hosts/${host}/host.yaml`,
      text.replace(/^( {2}(id|name|host)): .*$/gm, `$1: ${host}`),
    );
  }
}

/** The claims of all services are in one document, which `copyService` cannot copy. */
function writeSiteClaims(state: string, neighbours: readonly string[]): void {
  const services: SiteHolderSpec[] = [
    { namespace, service: "front", isFront: true },
    ...["shop", ...neighbours].map((service) => ({
      namespace,
      service,
      sites: [`${service}.example.org`],
    })),
  ];
  const folder = `${state}/upkeep/sites`;
  Deno.removeSync(folder, { recursive: true });
  Deno.mkdirSync(folder);
  const envelope = { format: 1, kind: "site-claims", generation: 1, epoch: 1 };
  const writer = { host: "bench", boot: "bench" };
  const spec = { services: services.map((each) => ({ ...each })) };
  Deno.writeTextFileSync(`${folder}/claims.1`, writeYaml({ ...envelope, writer, spec }));
}
