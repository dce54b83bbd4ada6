/** A simulated cluster with the real language and profile, for tests of web applications behind a proxy. */
import { deepEqual } from "node:assert/strict";
import { type Progress, toscaLanguage } from "../../../core/agent/mod.ts";
import { formatSite, type JsonObject } from "../../../core/base/mod.ts";
import type { View } from "../../../core/mesh/mod.ts";
import type { FakeProcess, PluginModel, Program } from "../../../core/sim/mod.ts";
import { readTree } from "../../tosca/files.ts";
import { TestCluster } from "./test_cluster.ts";
import { hostControl, type HostDependencies, uploadOf } from "./simulated_host.ts";

const profilePath = new URL("../../../profiles/org.khutulun", import.meta.url).pathname;

const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:`;

const proxyNode = (...targets: readonly string[]) => `
    proxy:
      type: Process
      properties: { command: [ client ] }
      artifacts: { backends: { type: RenderedFile, file: backends.j2 } }
      requirements: [ ${
  targets.map((node) => `{ connection: { node: ${node}, relationship: Connections } }`)
} ]`;

const proxyPlacement = `
    - here: { type: Placement, targets: [ proxy ], properties: { hosts: [ alpha ] } }`;

/** Web servers on separate hosts. Their health check passes if their password is one of `WebCluster.passwords`. */
export function appTemplate(replicas: number, { hasProxy = false } = {}): string {
  return `${head}
  inputs:
    password: { type: string, default: old }
  node_templates:
    http: { type: Port }
    web:
      type: Process
      properties:
        command: [ web ]
        environment:
          PASSWORD: { $get_input: password }
          PORT: { $text: [ { $get_attribute: [ http, port ] } ] }
      capabilities: { connectable: { directives: [ internal, external ] } }
      requirements: [ { port: http } ]${hasProxy ? proxyNode("web") : ""}
  policies:
    - copies: { type: Redundancy, targets: [ web ], properties: { min: 1, max: ${replicas} } }
    - apart: { type: Scattering, targets: [ web ] }
    - well: { type: HealthCheck, targets: [ web ], properties: { path: /, interval: 1 s, start: 20 s } }${
    hasProxy ? proxyPlacement : ""
  }
`;
}

/** A proxy on host "alpha" in front of the node "web" of other services. */
export function frontTemplate(...services: readonly string[]): string {
  const nodes = services.map((service) => `
    ${service}: { type: Elsewhere, properties: { service: ${service}, node: web } }`);
  return `${head}
  node_templates:${nodes.join("")}${proxyNode(...services)}
  policies:${proxyPlacement}
`;
}

/** A program on host "alpha" that has the address of one web server of another service in its environment. */
export function clientTemplate(service: string): string {
  return `${head}
  node_templates:
    app: { type: Elsewhere, properties: { service: ${service}, node: web } }
    proxy:
      type: Process
      properties:
        command: [ client ]
        environment: { APP: { $get_attribute: [ SELF, RELATIONSHIP, connection, endpoints, 0 ] } }
      requirements: [ { connection: app } ]
  policies:${proxyPlacement}
`;
}

export function refOf(service: string) {
  return { namespace: "default", service };
}

export class WebCluster {
  /** The passwords that the simulated database accepts. */
  passwords = ["old"];
  /** Hosts on which every health check fails. */
  readonly unhealthyHosts = new Set<string>();
  /** How long a web server that is seen for the first time takes to pass its health check. */
  startMs = 0;
  /** How long a health check takes. */
  checkMs = 0;
  /** The message of a failed health check. */
  checkFailure = "500";
  /** The time at which each web server becomes healthy, by host and pid. */
  readonly #readyAtMs = new Map<string, number>();

  constructor(readonly cluster: TestCluster) {}

  static async started(
    hosts: number,
    program?: Program,
    plugins: Readonly<Record<string, PluginModel>> = {},
    { cluster = new TestCluster(), commands, gauges }:
      & Pick<HostDependencies, "commands" | "gauges">
      & {
        readonly cluster?: TestCluster;
      } = {},
  ): Promise<WebCluster> {
    const web = new WebCluster(cluster);
    cluster.language = toscaLanguage();
    cluster.profiles = new Map([
      ["org.khutulun:1.0", await readTree(`${profilePath}/1.0`)],
      ["org.khutulun:1.1", await readTree(`${profilePath}/1.1`)],
    ]);
    const probe = async (endpoint: string, signal?: AbortSignal) => {
      if (web.checkMs > 0) await cluster.clock.sleep(web.checkMs, signal).catch(() => {});
      if (signal?.aborted) return { ok: false, detail: "interrupted" };
      const ok = web.isHealthy(endpoint);
      return { ok, detail: ok ? "200" : web.checkFailure };
    };
    cluster.surroundingsOf = () => ({
      commands,
      gauges,
      hostControl,
      probes: {
        tcp: (address, port, _timeoutMs, signal) => probe(`${address}:${port}`, signal),
        http: (url, _timeoutMs, signal) => {
          const { host, pathname } = new URL(url);
          const version = /^\/only\/(.*)/.exec(pathname)?.[1];
          return version === undefined || web.servers().get(host)?.env.PASSWORD === version
            ? probe(host, signal)
            : Promise.resolve({ ok: false, detail: "404" });
        },
      },
      renderer: {
        render: (_file, view) => Promise.resolve(formatBackends(view as unknown as View)),
        close: () => Promise.resolve(),
      },
    });
    for (let index = 0; index < hosts; index++) await cluster.add(plugins, program);
    await cluster.clock.advance(15_000);
    return web;
  }

  get handlers() {
    return this.cluster.agent("alpha").handlers;
  }

  run<T>(work: Promise<T>): Promise<T> {
    return this.cluster.clock.run(work);
  }

  /** Deploys a template, or new inputs, and returns the progress up to the end of the command. */
  async deploy(service: string, request: string | JsonObject): Promise<Progress[]> {
    const files = { "service.yaml": String(request), "backends.j2": "" };
    const change = typeof request === "string"
      ? { template: { upload: uploadOf(files) } }
      : { inputs: request };
    const answer = await this.run(
      this.handlers.services.deploy({ ref: refOf(service), ...change }),
    );
    deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
    return await this.follow(service, answer.generation);
  }

  /** Follows a change for at most five minutes of simulated time. */
  follow(service: string, generation: number): Promise<Progress[]> {
    const timeout = new AbortController();
    this.cluster.clock.schedule(300_000, () => timeout.abort());
    const progress = this.handlers.services.follow(refOf(service), generation, timeout.signal);
    return this.run(Array.fromAsync(progress));
  }

  /** The running web servers, by `ADDRESS:PORT`. */
  servers(): Map<string, FakeProcess & { readonly host: string }> {
    return new Map(
      this.cluster.hosts.flatMap(({ name, address, host }) =>
        host.machine.running().filter(({ argv }) => argv[0] === "web")
          .map((each) => [`${address}:${each.env.PORT}`, { ...each, host: name }] as const)
      ),
    );
  }

  hostsOfServers(): string[] {
    return [...this.servers().values()].map(({ host }) => host);
  }

  isHealthy(endpoint: string): boolean {
    const server = this.servers().get(endpoint);
    if (server === undefined) return false;
    const nowMs = this.cluster.clock.monotonicMs();
    const key = `${server.host} ${server.pid}`;
    if (!this.#readyAtMs.has(key)) this.#readyAtMs.set(key, nowMs + this.startMs);
    return nowMs >= this.#readyAtMs.get(key)! && this.passwords.includes(server.env.PASSWORD) &&
      !this.unhealthyHosts.has(server.host);
  }

  /** The endpoints in the file of the proxy of `service`, for one node. */
  backends(service: string, node: string): string[] {
    const { disk } = this.cluster.of("alpha").host.machine;
    const file = disk.find(`/own/data/khutulun.${service}.proxy-0/backends`);
    return file?.kind === "file" ? JSON.parse(new TextDecoder().decode(file.bytes))[node] : [];
  }

  /** Checks every 100 ms that `endpoints` has only healthy servers, and at least one. The result grows with each violation. */
  watchRequests(endpoints: () => readonly string[]): readonly string[] {
    const { clock } = this.cluster;
    const lost: string[] = [];
    const check = () => {
      const all = endpoints();
      if (all.length === 0 || !all.every((each) => this.isHealthy(each))) {
        lost.push(`${clock.monotonicMs()} ms: [${all}]`);
      }
      clock.schedule(100, check);
    };
    check();
    return lost;
  }
}

/** Formats the endpoints by node and by site. */
function formatBackends({ to, sites = [] }: View): string {
  const bySite = sites.map((site) => [formatSite(site), site.to] as const);
  const nodes = [...Object.entries(to), ...bySite].map(([node, replicas]) => [
    node,
    replicas.map(({ address, port }) => `${address}:${port}`),
  ]);
  return JSON.stringify(Object.fromEntries(nodes));
}
