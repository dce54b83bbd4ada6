/** Tests Certificate nodes with real agents and a real ACME server. */
import { deepEqual, equal, match, notEqual, ok } from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import {
  createAuthority,
  createKeyPair,
  exportKey,
  issueForEdge,
} from "../../../core/trust/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

/** Each replica of `web` copies its certificate to the file `shown` when it starts. */
async function deploy(agent: RealAgent, certificate: object, more = "", verb = "deploy") {
  const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    tls: ${JSON.stringify({ type: "Certificate", ...certificate })}
    web:
      type: Process
      properties:
        command: [ sh, -c, 'cat "$0" >${agent.directory}/shown.$$; mv ${agent.directory}/shown.$$ ${agent.directory}/shown; exec sleep 1000', { $get_attribute: [ SELF, RELATIONSHIP, certificate, certificate ] } ]
      requirements: [ certificate: tls ]
${more}`;
  return await agent.run(["service", verb, "shop", await agent.write("shop.yaml", template)]);
}

async function shownBy({ directory }: RealAgent): Promise<X509Certificate> {
  await eventually(() => existsSync(`${directory}/shown`));
  const text = await Deno.readTextFile(`${directory}/shown`);
  const certificate = new X509Certificate(text.slice(text.indexOf("-----")));
  ok(certificate.checkPrivateKey(createPrivateKey(text.slice(text.indexOf("-----BEGIN PRIV")))));
  return certificate;
}

Deno.test("the cluster's CA issues a certificate, and a host that joins later gets the same certificate", () =>
  RealCluster.with(["one"], async (cluster) => {
    const one = cluster.of("one");
    for (const wrong of [{ names: ["a b"] }, { names: ["*.a"], acme: "https://a/" }]) {
      match((await deploy(one, { properties: wrong })).stderr, /PLAN_CERTIFICATE/);
    }
    const properties = { names: ["Shop.example.org", "10.0.0.1"] };
    const { code, stderr } = await deploy(one, { properties });
    deepEqual([code, stderr.includes("warning")], [0, false], stderr);
    const first = await shownBy(one);
    const authority = new X509Certificate((await one.run(["certificate", "authority"])).stdout);
    ok(first.verify(authority.publicKey));
    equal(first.subjectAltName, "DNS:shop.example.org, IP Address:10.0.0.1");
    match((await one.run(["certificate", "list"])).stdout, /this cluster +valid +in (89|90)d/);
    const grep = (text: string) => new Deno.Command("grep", { args: ["-r", text, cluster.state] });
    const found = ["BEGIN CERTIFICATE", "PRIVATE KEY"].map((it) => grep(it).outputSync().success);
    deepEqual(found, [true, false]);

    await cluster.join("two");
    await cluster.untilAllAlive();
    await one.run(["service", "delete", "shop"]);
    await Deno.remove(`${one.directory}/shown`);
    const there =
      "  policies: [ there: { type: Placement, targets: [ web ], properties: { hosts: [ two ] } } ]";
    await deploy(one, { properties }, there);
    equal((await shownBy(one)).fingerprint256, first.fingerprint256);

    await deploy(one, { properties: { names: ["other.example.org"] } }, there);
    await eventually(async () => (await shownBy(one)).subjectAltName === "DNS:other.example.org");
    const second = await shownBy(one);
    match((await one.run(["certificate", "renew", "shop"])).stdout, /^Renewed certificate "tls"/);
    await eventually(async () => !(await shownBy(one)).publicKey.equals(second.publicKey));
    equal((await one.run(["certificate", "renew", "shop", "web"])).code, 4);
  }));

/** Returns free ports below the ranges from which the kernel and agents assign ports, so that no other test takes them meanwhile. */
function freePorts(count: number): number[] {
  const ports: number[] = [];
  for (
    let port = 10_000 + Deno.pid % 2_000 * count;
    ports.length < count && port < 20_000;
    port++
  ) {
    try {
      Deno.listen({ hostname: "127.0.0.1", port }).close();
      ports.push(port);
    } catch { /* The port is in use. */ }
  }
  return ports;
}

function isListening(port: number): Promise<boolean> {
  return Deno.connect({ hostname: "127.0.0.1", port }).then(
    (it) => (it.close(), true),
    () => false,
  );
}

/** Starts pebble, an ACME server, and a DNS server that resolves every name to this machine. */
async function startPebble(agent: RealAgent, settings: object = {}) {
  const [port, httpPort, dnsPort, dnsApi] = freePorts(4);
  const [nowMs, pair] = [Date.now(), await createKeyPair()];
  const authority = await createAuthority({ cluster: "pebble", nowMs });
  const certificate = await issueForEdge(authority, pair.publicKey, {
    ...{ name: "pebble", service: "test", names: ["127.0.0.1"], side: "target" },
    ...{ serial: "11", nowMs, lifeMs: 3_600_000 },
  });
  const pebble = {
    listenAddress: `127.0.0.1:${port}`,
    certificate: await agent.write("pebble.crt", certificate),
    privateKey: await agent.write("pebble.key", await exportKey(pair.privateKey)),
    httpPort,
    certificateValidityPeriod: 45,
    ...settings,
  };
  const config = await agent.write("pebble.json", JSON.stringify({ pebble }));
  const env = {
    ...agent.environment,
    PEBBLE_VA_NOSLEEP: "1",
    PEBBLE_WFE_NONCEREJECT: "0",
    PEBBLE_AUTHZREUSE: "0",
  };
  const commands = [
    ["pebble", "-config", config, "-dnsserver", `127.0.0.1:${dnsPort}`],
    [
      ...["pebble-challtestsrv", "-dns01", `127.0.0.1:${dnsPort}`, "-defaultIPv6", ""],
      ...["-management", `127.0.0.1:${dnsApi}`, "-http01", "", "-https01", "", "-tlsalpn01", ""],
    ],
  ];
  // The agent's environment makes the servers part of its sandbox, which kills them afterwards.
  for (const [name, ...args] of commands) {
    new Deno.Command(name, { args, env, stdout: "null", stderr: "null" }).spawn();
  }
  for (const each of [port, dnsPort, dnsApi]) await eventually(() => isListening(each));
  return {
    ...{ acme: `https://127.0.0.1:${port}/dir`, httpPort, dnsApi },
    trusted: await agent.write("pebble-ca.crt", authority.certificate),
  };
}

testWith(
  ["pebble"],
  "certificates are issued by ACME with HTTP and DNS challenges, and are renewed",
  () =>
    RealAgent.with(async (agent) => {
      const { acme, httpPort, dnsApi, trusted } = await startPebble(agent);
      await agent.start([], { env: { DENO_CERT: trusted } });
      const listed = async () => (await agent.ask("certificate", "list"))[0];
      const causes = async () => (await agent.ask("cluster", "status")).causes;
      const issuedFor = async (name: string, before?: X509Certificate) => {
        await eventually(async () => {
          const { issuer, subjectAltName, serialNumber } = await shownBy(agent);
          return /Pebble/.test(issuer) && subjectAltName === `DNS:${name}` &&
            serialNumber !== before?.serialNumber;
        });
        return await shownBy(agent);
      };
      const byHttp = { names: ["shop.example.org"], acme, challenge_port: httpPort };
      equal((await deploy(agent, { properties: byHttp })).code, 0);
      await eventually(async () => (await causes()).length > 0);
      match((await listed()).why, /It has terms of service/);
      match((await agent.run(["why", "shop"])).stdout, /"tls" is not issued yet/);
      await deploy(agent, { properties: { ...byHttp, agree_to_terms: true } });
      const first = await issuedFor("shop.example.org");
      deepEqual([(await listed()).state, await causes()], ["valid", []]);
      notEqual((await issuedFor("shop.example.org", first)).validTo, first.validTo);

      await agent.write(
        "dns.sh",
        `#!/bin/sh
[ "$TOKEN" = sesame ] || exit 1
[ "$1" = add ] && verb=set || verb=clear
exec curl -fsS -d "{\\"host\\": \\"$2.\\", \\"value\\": \\"$3\\"}" 127.0.0.1:${dnsApi}/$verb-txt
`,
      );
      await Deno.chmod(`${agent.directory}/dns.sh`, 0o755);
      await agent.run(["secret", "set", "dns", "--file", await agent.write("token", "sesame\n")]);
      await deploy(agent, {
        properties: {
          ...{ names: ["*.example.org"], acme, agree_to_terms: true },
          ...{ dns_command: ["script"], secret_values: { TOKEN: "dns" } },
        },
        artifacts: { script: { type: "Script", file: "dns.sh" } },
      });
      await issuedFor("*.example.org");
    }),
);

testWith(
  ["pebble"],
  "after a change of names, programs keep the previous certificate until the new one is issued",
  () =>
    RealAgent.with(async (agent) => {
      const macKey = new Uint8Array(32).fill(251).toBase64({
        alphabet: "base64url",
        omitPadding: true,
      });
      const { acme, dnsApi, trusted } = await startPebble(agent, {
        certificateValidityPeriod: 90 * 86_400,
        externalAccountBindingRequired: true,
        externalAccountMACKeys: { "kid-1": macKey },
      });
      await agent.start([], { env: { DENO_CERT: trusted } });
      const zoneMissing = await agent.write("zone-missing", "");
      await agent.write(
        "dns.sh",
        `#!/bin/sh
[ "$1" = add ] && verb=set || verb=clear
[ "$1 $2" = "add _acme-challenge.new.example.org" ] && echo "$3" >>${agent.directory}/values && [ -e ${zoneMissing} ] && exit 1
exec curl -fsS -d "{\\"host\\": \\"$2.\\", \\"value\\": \\"$3\\"}" 127.0.0.1:${dnsApi}/$verb-txt
`,
      );
      await Deno.chmod(`${agent.directory}/dns.sh`, 0o755);
      const binding = { external_account_id: "kid-1", external_account_key: "eab" };
      const node = (names: string[], more: object = binding) => ({
        properties: { names, acme, agree_to_terms: true, dns_command: ["script"], ...more },
        artifacts: { script: { type: "Script", file: "dns.sh" } },
      });
      const cause = async () => {
        const causes = async () => (await agent.ask("cluster", "status")).causes;
        await eventually(async () => (await causes()).length > 0);
        return (await causes())[0];
      };
      const [before, after] = [["shop.example.org"], ["shop.example.org", "new.example.org"]];

      await deploy(agent, node(before, {}));
      match((await cause()).fix, /external_account_id/);
      match((await deploy(agent, node(before))).stderr, /there is no secret "eab"/);
      await agent.run(["secret", "set", "eab", "--file", await agent.write("eab", `${macKey}\n`)]);
      await deploy(agent, node(before));
      await eventually(async () => /Pebble/.test((await shownBy(agent)).issuer));
      await eventually(async () => (await agent.ask("cluster", "status")).phase === "ready");
      const [first, pids] = [await shownBy(agent), agent.workloads().map(({ pid }) => pid)];

      const { stdout: plan } = await deploy(agent, node(after), "", "plan");
      match(
        plan,
        /~ web-0 .* restarts when \S+ has issued certificate "tls" for shop.example.org, new/,
      );
      match(plan, /web-0 is the only instance: it is down while it restarts/);
      equal((await deploy(agent, node(after))).code, 0);
      const { title, reason, fix } = await cause();
      match(title, /is not issued$/);
      match(reason, /The certificate in use is valid until/);
      match(
        (await agent.run(["why", "shop"])).stdout,
        /previous one, for shop.example.org, is in use/,
      );
      match((await agent.run(["certificate", "list"])).stdout, /waiting .* previous \(shop/);
      equal((await shownBy(agent)).fingerprint256, first.fingerprint256);
      deepEqual(agent.workloads().map(({ pid }) => pid), pids);

      const retry = /khutulun (certificate renew .*)$/.exec(fix)![1].split(" ");
      match((await agent.run(retry)).stderr, /Cannot add the record for new.example.org/);
      await Deno.remove(zoneMissing);
      match((await agent.run(retry)).stdout, /^Renewed certificate "tls"/);
      await eventually(async () => (await shownBy(agent)).checkHost(after[1]) !== undefined);
      // All three attempts answered the same challenge, so they shared one order.
      const values = (await Deno.readTextFile(`${agent.directory}/values`)).trim().split("\n");
      deepEqual(values, Array(3).fill(values[0]));

      const second = await shownBy(agent);
      await agent.must(...retry);
      await eventually(async () => !(await shownBy(agent)).publicKey.equals(second.publicKey));
    }),
);

testWith(
  ["pebble"],
  "an ACME server's renewal information causes an early renewal, and its Retry-After delays orders",
  () =>
    RealAgent.with(async (agent) => {
      const { acme, httpPort, trusted } = await startPebble(agent, {
        certificateValidityPeriod: 240,
      });
      await agent.start([], { env: { DENO_CERT: trusted } });
      // Debian's pebble has no renewal information, so a server in front adds it to the directory.
      using client = Deno.createHttpClient({ caCerts: [await Deno.readTextFile(trusted)] });
      const directory = await (await fetch(acme, { client })).json();
      const asked: string[] = [];
      await using front = Deno.serve(
        { hostname: "127.0.0.1", port: 0, onListen() {} },
        ({ url }) => {
          const { origin, pathname } = new URL(url);
          if (asked.length > 0) {
            return new Response("", { status: 429, headers: { "retry-after": "7200" } });
          }
          if (pathname === "/dir") {
            return Response.json({ ...directory, renewalInfo: `${origin}/ari` });
          }
          asked.push(pathname);
          const [start, end] = [2, 1].map((hours) => new Date(Date.now() - hours * 3_600_000));
          return Response.json({ suggestedWindow: { start, end } });
        },
      );
      const properties = {
        ...{ names: ["shop.example.org"], acme: `http://127.0.0.1:${front.addr.port}/dir` },
        ...{ agree_to_terms: true, challenge_port: httpPort },
      };
      await deploy(agent, { properties });
      const listed = async () => (await agent.ask("certificate", "list"))[0];
      await eventually(() => asked.length > 0);
      const { serialNumber, validTo } = await shownBy(agent);
      const serial = Uint8Array.fromBase64(asked[0].split(".")[1], { alphabet: "base64url" });
      equal(BigInt(`0x${serial.toHex()}`), BigInt(`0x${serialNumber}`));
      await eventually(async () => /429/.test((await listed()).why));
      ok(Date.parse(validTo) - Date.now() > 120_000, "renewed before half of the lifetime");
      ok(Date.parse((await listed()).next) - Date.now() > 3_600_000);
      match((await agent.run(["certificate", "renew", "shop"])).stderr, /accepts no order before/);
    }),
);
