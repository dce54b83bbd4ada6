/** Templates and observations for tests of start-first and held updates on a `WebCluster`. */
import type { DeployRequest } from "../../../core/agent/mod.ts";
import { uploadOf } from "./simulated_host.ts";
import { refOf, WebCluster } from "./web_cluster.ts";

export const shop = refOf("shop");

export interface ShopOptions {
  readonly replicas?: number;
  /** The properties of the Update policy. */
  readonly update?: string;
  /** The properties of the port. */
  readonly port?: string;
  /** The path of the health check. Only the version `V` has the path `/only/V`. */
  readonly path?: string;
  /** Further properties and requirements of "web", and further nodes and policies, as YAML lines. */
  readonly property?: string;
  readonly requirement?: string;
  readonly nodes?: readonly string[];
  readonly policies?: readonly string[];
}

/** Web servers behind a proxy on host "alpha". The input `password` is their version, and the version "bad" is never healthy. */
export function shopTemplate(options: ShopOptions = {}): string {
  const { replicas = 1, update = "order: start-first", port = "", property = "" } = options;
  const { requirement = "", nodes = [], policies = [], path = "/" } = options;
  return `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  inputs:
    password: { type: string, default: old }
  node_templates:
    http: { type: Port, properties: { ${port} } }
    web:
      type: Process
      properties:
        command: [ web ]
        environment:
          PASSWORD: { $get_input: password }
          PORT: { $text: [ { $get_attribute: [ http, port ] } ] }
        ${property}
      capabilities: { connectable: { directives: [ internal, external ] } }
      requirements: [ { port: http }, ${requirement} ]
    proxy:
      type: Process
      properties: { command: [ client ] }
      artifacts: { backends: { type: RenderedFile, file: backends.j2 } }
      requirements: [ { connection: { node: web, relationship: Connections } } ]
    ${nodes.join("\n    ")}
  policies:
    - here: { type: Placement, targets: [ proxy ], properties: { hosts: [ alpha ] } }
    - well: { type: HealthCheck, targets: [ web ], properties: { path: ${path}, interval: 1 s, start: 20 s } }
    - pace: { type: Update, targets: [ web ], properties: { ${update} } }
    ${
    [
      ...replicas === 1 ? [] : [
        `copies: { type: Redundancy, targets: [ web ], properties: { min: 1, max: ${replicas} } }`,
      ],
      ...policies,
    ].map((each) => `- ${each}`).join("\n    ")
  }
`;
}

/** Deploys the version "old". Web servers that start later take two seconds to become healthy. */
export async function startShop(hosts: number, options: ShopOptions = {}): Promise<WebCluster> {
  const web = await WebCluster.started(hosts);
  web.passwords = ["old", "new", "newer"];
  await web.deploy("shop", shopTemplate(options));
  await web.cluster.clock.advance(5_000);
  web.startMs = 2_000;
  return web;
}

export function requestVersion(
  web: WebCluster,
  password: string,
  more: Partial<DeployRequest> = {},
) {
  return web.run(web.handlers.services.deploy({ ref: shop, inputs: { password }, ...more }));
}

export function requestTemplate(
  web: WebCluster,
  template: string,
  password: string,
  more: Partial<DeployRequest> = {},
) {
  const upload = uploadOf({ "service.yaml": template, "backends.j2": "" });
  return requestVersion(web, password, { template: { upload }, ...more });
}

/** Follows a change, and returns the last progress event. */
export async function endOf(web: WebCluster, { generation }: { readonly generation: number }) {
  return (await web.follow("shop", generation)).at(-1)!;
}

/** The running web servers as `SLOT VERSION`, sorted. */
export function versions(web: WebCluster): string[] {
  return [...web.servers().values()].map(({ env, unit }) =>
    `${/web-\d+b*/.exec(unit ?? "")} ${env.PASSWORD}`
  ).sort();
}

/** Like `versions`, with the index that the API reports for the port of each process. */
export async function replicas(web: WebCluster): Promise<string[]> {
  const listed = await web.run(web.handlers.services.instances(shop));
  return [...web.servers().values()].map(({ env, host }) => {
    const port = listed.find((each) =>
      each.host === host && each.attributes.port === Number(env.PORT)
    );
    return `web-${port?.id.split("-").at(-1)} ${env.PASSWORD}`;
  }).sort();
}

/** The versions to which the proxy sends requests, sorted. */
export function served(web: WebCluster): (string | undefined)[] {
  return web.backends("shop", "web").map((each) => web.servers().get(each)?.env.PASSWORD).sort();
}

export function pidsOf({ cluster }: WebCluster, instance: string): string[] {
  return cluster.hosts.flatMap(({ host, name }) =>
    host.machine.running().filter(({ unit }) => unit?.endsWith(instance))
      .map(({ pid }) => `${name} ${pid}`)
  );
}

/** Samples a value every 100 ms. The result grows with each new value. */
export function track({ cluster: { clock } }: WebCluster, read: () => unknown): readonly string[] {
  const values: string[] = [];
  const sample = () => {
    const value = String(read());
    if (values.at(-1) !== value) values.push(value);
    clock.schedule(100, sample);
  };
  sample();
  return values;
}
