/** Templates and helpers for tests of sites on a `WebCluster`. */
import type { DeployAnswer } from "../../../core/agent/mod.ts";
import type { ServiceRef } from "../../../core/base/mod.ts";
import { uploadOf } from "./simulated_host.ts";
import type { WebCluster } from "./web_cluster.ts";

const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.1" } ]
service_template:`;

interface SiteOptions {
  readonly replicas?: number;
  /** More properties of the port. */
  readonly port?: string;
  readonly hosts?: readonly string[];
  /** Another value restarts the replicas. */
  readonly version?: number;
  readonly order?: "stop-first";
  readonly rollback?: boolean;
}

/** Web servers with sites. The Port is on line 5. */
export function siteTemplate(
  sites: readonly string[],
  { replicas = 1, port = "", hosts, version = 1, order, rollback = true }: SiteOptions = {},
): string {
  return `${head}
  node_templates:
    http: { type: Port, properties: { sites: ${JSON.stringify(sites)}, ${port} } }
    web:
      type: Process
      properties:
        command: [ web ]
        environment:
          PASSWORD: old
          VERSION: "${version}"
          PORT: { $text: [ { $get_attribute: [ http, port ] } ] }
      requirements: [ { port: http } ]
  policies:
    - copies: { type: Redundancy, targets: [ web ], properties: { min: 1, max: ${replicas} } }
    - apart: { type: Scattering, targets: [ web ] }
    - turns: { type: Update, targets: [ web ], properties: { rollback: ${rollback}, ${
    order ? `order: ${order}` : ""
  } } }
    - well: { type: HealthCheck, targets: [ web ], properties: { path: /, interval: 1 s, start: 20 s } }
    ${
    hosts
      ? `- there: { type: Placement, targets: [ web ], properties: { hosts: [ ${hosts} ] } }`
      : ""
  }
`;
}

/** A front on each of the given hosts. */
export function siteFrontTemplate(...hosts: readonly string[]): string {
  return `${head}
  node_templates:
    proxy:
      type: Process
      properties: { command: [ client ], serves_sites: true, reload_signal: USR2 }
      artifacts: { backends: { type: RenderedFile, file: backends.j2 } }
  policies:
    - here: { type: Placement, targets: [ proxy ], properties: { hosts: [ ${hosts} ], each_host: true } }
`;
}

/** Parses `shop` or `team/shop`. */
export function parseRef(name: string): ServiceRef {
  const [service, namespace = "default"] = name.split("/").reverse();
  return { namespace, service };
}

export function siteRequest(name: string, template: string) {
  const upload = uploadOf({ "service.yaml": template, "backends.j2": "" });
  return { ref: parseRef(name), template: { upload } };
}

/** Deploys a template through the first host, then lets time pass. */
export async function deploySites(
  web: WebCluster,
  name: string,
  template: string,
  afterMs = 5_000,
): Promise<DeployAnswer> {
  const answer = await web.run(web.handlers.services.deploy(siteRequest(name, template)));
  await web.cluster.clock.advance(afterMs);
  return answer;
}

/** Returns the endpoints by site, from the file of the front on a host. */
export function routesOn(web: WebCluster, host = "alpha"): Record<string, string[]> | undefined {
  const files = Object.entries(web.cluster.of(host).host.files());
  const [, text] = files.find(([path]) => /\.proxy-\d+\/backends$/.test(path)) ?? [];
  return text === undefined ? undefined : JSON.parse(text);
}

/** Like `routesOn`, with the name of each endpoint's host, or `undefined` if no server listens at the endpoint. */
export function routedHosts(web: WebCluster, host = "alpha"): Record<string, unknown[]> {
  const servers = web.servers();
  return Object.fromEntries(
    Object.entries(routesOn(web, host) ?? {})
      .map(([site, endpoints]) => [site, endpoints.map((each) => servers.get(each)?.host).sort()]),
  );
}
