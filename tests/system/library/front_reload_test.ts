/** The reload command of `library/front`, judged by the HAProxy in `PATH`. */
import { deepEqual, equal, match } from "node:assert/strict";
import { LocalFront, renderFront, selfSigned } from "../../support/front/local_front.ts";

const open = { name: "a.test", to: [] };
const closed = { ...open, settings: { allow: ["192.0.2.1"] } };

Deno.test("when a reload has succeeded, the new configuration serves", async () => {
  // So many sites take longer to load than a worker takes to start.
  const others = Array.from({ length: 300 }, (_, index) => ({ name: `${index}.test`, to: [] }));
  await using front = await LocalFront.start([open]);
  for (const [site, status] of [[closed, 403], [open, 503], [closed, 403]]) {
    equal(await front.reload(renderFront([site, ...others], front)), true);
    equal(await front.status("a.test"), status);
  }
});

Deno.test("a reload succeeds if the host itself is a trusted proxy", async () => {
  for (const proxy_protocol of [false, true]) {
    const inputs = { trusted_proxies: ["127.0.0.1"], proxy_protocol };
    await using front = await LocalFront.start([open], inputs);
    equal(await front.reload(renderFront([closed], { ...front, inputs })), true);
    equal(await front.status("a.test", ...proxy_protocol ? ["--haproxy-protocol"] : []), 403);
  }
});

Deno.test("a reload that cannot bind fails, and succeeds when the port is free", async () => {
  await using front = await LocalFront.start([open]);
  const holder = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const ports = { ...front.ports, metrics: holder.addr.port };
  const config = renderFront([closed], { ...front, ports });
  equal(await front.reload(config).finally(() => holder.close()), false);
  match(front.read("errors"), /ALERT.*cannot bind socket/);
  equal(await front.status("a.test"), 503);
  equal(await front.reload(config), true);
  equal(await front.status("a.test"), 403);
});

Deno.test("a new child of the master is no success, because from HAProxy 3.1 the child loads the configuration", async () => {
  await using front = await LocalFront.start([open]);
  // This master forks like HAProxy 3.1, and each of its children rejects the configuration.
  await using master = new Deno.Command("bash", {
    args: ["-c", "trap 'sleep 1' USR2; while read -rt 0.1 || (($? > 128)); do :; done"],
    stdin: "piped",
  }).spawn();
  equal(await front.reload(renderFront([closed], front), {}, master.pid), false);
  await master.stdin.close();
});

Deno.test("a rejected certificate is reported with HAProxy's message until it is replaced", async () => {
  const sites = [closed, { name: "b.test", to: [], settings: { certificate: "own" } }];
  const valid = await selfSigned(["b.test"]);
  await using front = await LocalFront.start([open]);
  equal(await front.reload(renderFront(sites, front), { "own.pem": "damaged" }), true);
  equal(await front.status("a.test"), 403);
  match(
    front.read("site-errors"),
    /^b\.test HAProxy rejects the certificate: .*unable to load .*own\.pem[^\n]*\n$/,
  );
  equal(await front.reload(renderFront(sites, front), { "own.pem": valid }), true);
  deepEqual(front.read("site-errors"), "");
});
