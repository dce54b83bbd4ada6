import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { render } from "../../core/platform/jinja/render.ts";

const root = new URL("../../", import.meta.url);

const to = [2, 3].map((host) => ({ address: `10.0.0.${host}`, port: 23790 }));
const sites = [
  { name: "a.test", path: "/api", backend: "api", to: [] },
  { name: "a.test", path: "/", backend: "shop", to },
  { name: "b.test", path: "/", backend: "shop", to },
];
const values = {
  inputs: { ipv6: true },
  self: { ports: { http: 80, https: 443 } },
  trusted: {
    tls: {
      certificate: "/tls.pem",
      directory: "/sites",
      sites: { "a.test": "/sites/a.test.pem", "b.test": "/tls.pem" },
    },
  },
  sites,
};

function renderedLines(text: string, given: JsonObject, pattern: RegExp): string[] {
  const rendered = render(text, given);
  assert("text" in rendered, JSON.stringify(rendered));
  return rendered.text.split("\n").map((line) => line.trim()).filter((line) => pattern.test(line));
}

Deno.test("the manual's proxy template renders every site and replica", async () => {
  const page = await Deno.readTextFile(new URL("docs/deploy/load-balancer.md", root));
  const [, text] = /^```jinja\n(.*?)^```$/ms.exec(page)!;
  assert.deepEqual(renderedLines(text, values, /^(upstream|server \d|ssl_certificate |location)/), [
    "upstream shop {",
    "server 10.0.0.2:23790;",
    "server 10.0.0.3:23790;",
    "ssl_certificate /sites/a.test.pem;",
    "location /api { return 503; }",
    "location / { proxy_pass http://shop; }",
    "ssl_certificate /tls.pem;",
    "location / { proxy_pass http://shop; }",
  ]);
});

Deno.test("the front's template renders one backend for each port, and 1,000 sites within the limits", async () => {
  const text = await Deno.readTextFile(new URL("library/front/haproxy.cfg.j2", root));
  assert.deepEqual(
    renderedLines(text, values, /^(backend (site|acme)|server (replica|fallback))/),
    [
      "backend acme",
      "backend site.api",
      "backend site.shop",
      "server replica-1 10.0.0.2:23790 check observe layer4",
      "server fallback-1 10.0.0.2:23790 backup",
      "server replica-2 10.0.0.3:23790 check observe layer4",
      "server fallback-2 10.0.0.3:23790 backup",
    ],
  );
  const many = Array.from(
    { length: 1_000 },
    (_, index) => ({ name: `${index}.test`, path: "/api", backend: `web-${index}`, to }),
  );
  assert.equal(renderedLines(text, { ...values, sites: many }, /^backend site/).length, 1_000);
});

Deno.test("the front retries often enough to get past all replicas of one host", async () => {
  const text = await Deno.readTextFile(new URL("library/front/haproxy.cfg.j2", root));
  const crowded = [...to, { ...to[0], port: 1 }, { ...to[0], port: 2 }];
  const sites = [{ name: "a.test", path: "/", backend: "shop", to: crowded }];
  assert.equal(renderedLines(text, { ...values, sites }, /^retries/).at(-1), "retries 5");
});
