/** A rate limit of an ACME server delays an order, but is no failure. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const minuteMs = 60_000;
const alert = /The certificate of shop for shop\.example\.org is not issued/;
const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  node_templates:
    tls:
      type: Certificate
      properties: { names: [shop.example.org], acme: "https://acme.test/", agree_to_terms: true }
    web: { type: Process, properties: { command: [web], user: root }, requirements: [certificate: tls] }
`;

const getent = (argv) => argv.at(-1) === "root" ? { stdout: "root:x:0:0::/root:/bin/sh\n" } : {};

/** Deploys a certificate. The simulated ACME server gives `server.answer` to every request. */
function withServer(answer, test) {
  const server = { answer, requests: 0 };
  const request = () => (server.requests++, Promise.resolve({ body: "", ...server.answer }));
  return ComposeHost.with(
    async (it) => {
      it.files["shop.yaml"] = template;
      await it.succeed("service deploy shop shop.yaml");
      const statusAfter = async (minutes: number) => {
        await it.host.clock.advance(minutes * minuteMs);
        return (await it.run("cluster status")).stdout;
      };
      await test(server, statusAfter);
    },
    undefined,
    { http: { request }, commands: { getent } },
  );
}

Deno.test("a rate limit pauses an order, and raises neither an alert nor the backoff", () =>
  withServer({ status: 429, headers: { "retry-after": "2400" } }, async (server, statusAfter) => {
    doesNotMatch(await statusAfter(38), alert);
    equal(server.requests, 1);
    server.answer = { status: 429 };
    doesNotMatch(await statusAfter(30), alert);
    equal(server.requests, 2);
    // The first failure is retried after a minute, and the second after five.
    server.answer = { status: 500 };
    match(await statusAfter(6), alert);
    equal(server.requests, 4);
  }));

Deno.test("a rate limit that leaves a name without a certificate for a day raises an alert", () =>
  withServer({ status: 429, headers: { "retry-after": "200000" } }, async (server, statusAfter) => {
    match(await statusAfter(2), alert);
    equal(server.requests, 1);
  }));
