import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { render } from "../../core/platform/jinja/render.ts";
import { renderFront } from "../support/front/local_front.ts";

const root = new URL("../../", import.meta.url);

const to = [2, 3].map((host) => ({ address: `10.0.0.${host}`, port: 23790 }));
const sites = [
  { name: "a.test", path: "/api", backend: "api", to: [] },
  { name: "a.test", path: "/", backend: "shop", to },
  { name: "b.test", path: "/", backend: "shop", to },
];
const values = {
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

Deno.test("the front's template renders thousands of the longest sites", () => {
  const name = `${Array(4).fill("a".repeat(60)).join(".")}.test`;
  const many = Array.from(
    { length: 2_000 },
    (_, index) => ({
      name,
      path: `/${String(index).padStart(190, "0")}`,
      to: [1],
      settings: { login: "a" },
    }),
  );
  assert.equal(renderFront(many).match(/^backend site/gm).length, 2_000);
});
