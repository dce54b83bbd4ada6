/** A certificate that a host cannot install, or that has expired, degrades the services that depend on it. */
import { deepEqual, match } from "node:assert/strict";
import { createAuthority, createKeyPair, exportKey, issueForEdge } from "../../core/trust/mod.ts";
import { mountReadOnly } from "../../core/sim/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const head = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:`;

const front = (properties: string): string =>
  `${head}
    tls: { type: Certificate, properties: { for_sites: true, ${properties} } }
    proxy:
      type: Process
      properties: { command: [client], user: root, serves_sites: true, reload_signal: USR2, site_features: [certificate] }
      requirements: [{ certificate: tls }]`;

const site = (properties = "sites: [example.org]"): string =>
  `${head}
    http: { type: Port, properties: { ${properties} } }
    web: { type: Process, properties: { command: [web], user: root }, requirements: [{ port: http }] }`;

function withHost(test: Parameters<typeof ComposeHost.with>[0]): Promise<void> {
  const getent = (argv: readonly string[]) =>
    argv.includes("root") ? { stdout: "root:x:0:0::/root:/bin/sh\n" } : {};
  return ComposeHost.with(test, undefined, { commands: { getent } });
}

async function deploy(cli: ComposeHost, name: string, template: string): Promise<void> {
  cli.files["service.yaml"] = template;
  await cli.succeed(`service deploy ${name} service.yaml --no-wait`);
  await cli.host.clock.advance(10_000);
}

/** Returns the titles of the causes of kind `certificate` that degrade each service. */
async function causesAfter({ agent, host: { clock } }: ComposeHost, ms: number) {
  await clock.advance(ms);
  const services = await clock.run(agent.handlers.services.list());
  return Object.fromEntries(services.map(({ causes = [], ref }) => [
    ref.service,
    causes.filter(({ isWarning, kind }) => kind === "certificate" && !isWarning)
      .map(({ title }) => title),
  ]));
}

function freezeCertificates({ host: { machine, options } }: ComposeHost): () => void {
  return mountReadOnly(machine.disk, `${options.paths.data}/trusted`);
}

Deno.test("a failed installation degrades the front before the expiry, and the site after it", () =>
  withHost(async (cli) => {
    await deploy(cli, "front", front("lifetime: 2 m"));
    await deploy(cli, "shop", site());
    const undo = freezeCertificates(cli);
    const failed = ["alpha cannot update the certificates of proxy-0 of front"];
    deepEqual(await causesAfter(cli, 80_000), { front: failed, shop: [] });
    const why = await cli.host.clock.run(cli.agent.handlers.why("front", "default"));
    match(`${why.phase} ${why.lines}`, /^degraded.*EROFS/);
    const expired = await causesAfter(cli, 60_000);
    deepEqual(expired.shop, ["The certificate for example.org has expired on alpha"]);
    undo();
    deepEqual(await causesAfter(cli, 40_000), { front: [], shop: [] });
  }));

Deno.test("a failed renewal of mutual TLS degrades the service until the service no longer needs it", () =>
  withHost(async (cli, faults) => {
    const pair = (relationship: string): string =>
      `${head}
    tls: { type: Port }
    vault: { type: Process, properties: { command: [web], user: root }, requirements: [{ port: tls }] }
    guest:
      type: Process
      properties: { command: [client], user: root }
      requirements: [{ connection: { node: vault, ${relationship} } }]`;
    await deploy(cli, "shop", pair("relationship: Trusted"));
    const { disk } = cli.host.machine;
    disk.remove(Object.keys(disk.texts()).find((path) => /trusted\/.*vault.*revoked/.test(path))!);
    faults.add({ operations: ["writeNew"], subject: /\/trusted\//, fault: { fail: "ENOSPC" } });
    await cli.succeed("service restart shop guest-0 --no-wait");
    deepEqual(await causesAfter(cli, 30_000), {
      shop: ["alpha cannot update the certificates of vault-0 of shop"],
    });
    await deploy(cli, "shop", pair(""));
    deepEqual(await causesAfter(cli, 30_000), { shop: [] });
  }));

Deno.test("a site's own certificate degrades the site as soon as it has expired", () =>
  withHost(async (cli) => {
    const { clock } = cli.host;
    const issue = async (lifeMs: number): Promise<void> => {
      const nowMs = clock.nowMs();
      const authority = await createAuthority({ cluster: "own", nowMs });
      const { privateKey, publicKey } = await createKeyPair();
      const certificate = await issueForEdge(authority, publicKey, {
        ...{ name: "example.org", service: "shop", names: ["example.org"], side: "target" },
        ...{ serial: "02", nowMs, lifeMs },
      });
      cli.files.pem = certificate + await exportKey(privateKey);
      await cli.succeed("secret set own --file pem");
    };
    await deploy(cli, "front", front(""));
    await issue(180_000);
    await deploy(cli, "shop", site("site_settings: { example.org: { certificate: own } }"));
    deepEqual(await causesAfter(cli, 60_000), { front: [], shop: [] });
    deepEqual(await causesAfter(cli, 130_000), {
      front: [],
      shop: ["The certificate of shop for example.org has expired"],
    });
    await issue(1e10);
    deepEqual(await causesAfter(cli, 30_000), { front: [], shop: [] });
  }));
