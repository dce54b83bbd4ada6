/** The conversion of `x-sites`, and of Traefik and Caddy labels. */
import { deepEqual, equal, match } from "node:assert/strict";
import { convert } from "./convert_web.ts";

const check = "healthcheck: { test: [CMD, 'true'] }";

/** Returns the sites of `web` by container port, and the keys of the notes. */
async function sitesOf(web: string, rest = "", files = {}) {
  const { nodes, keys, notes, inputs } = await convert(`${check}, ${web}`, rest, files);
  const sites = Object.fromEntries(
    // deno-lint-ignore no-explicit-any
    (nodes.web.requirements ?? []).flatMap(({ port }: any) => {
      const sites = nodes[port?.node]?.properties?.sites;
      return sites ? [[port.relationship.properties.inside, sites]] : [];
    }),
  );
  return { sites, keys, notes, nodes, inputs };
}

function labels(...lines: string[]) {
  return `labels: ${JSON.stringify(lines)}`;
}

Deno.test("x-sites becomes one port for each container port, which only the front can reach", async () => {
  const { sites, keys, nodes } = await sitesOf(
    "expose: [3000], x-sites: [a.example.org, b.example.org/, { site: a.example.org/api, port: 9000 }]",
  );
  deepEqual(sites, { 3000: ["a.example.org", "b.example.org"], 9000: ["a.example.org/api"] });
  deepEqual(nodes["web-site"].properties.open_to, ["connections"]);
  deepEqual(keys, []);
});

Deno.test("a site without a port uses the container's only port", async () => {
  const site = "x-sites: [a.example.org]";
  const dockerfile = "FROM scratch AS tools\nEXPOSE 1\nFROM scratch\nEXPOSE 53/udp 8000/tcp\n";
  const cases: [string, string[], string[]][] = [
    [`${site}, ports: ["8080:3000", "53:53/udp"]`, ["3000"], []],
    [`${site}, expose: ["4000"], ports: ["8080:3000"]`, ["4000"], []],
    [`${site}, build: .`, ["8000"], []],
    [`${site}, build: { context: ., target: tools }`, ["1"], []],
    [site, ["80"], ["decide site-port"]],
    [`${site}, expose: [1, 2]`, [], ["lost site-port"]],
  ];
  for (const [web, ports, expectedKeys] of cases) {
    const { sites, keys } = await sitesOf(web, "", { "shop/Dockerfile": dockerfile });
    deepEqual([Object.keys(sites), keys], [ports, expectedKeys], web);
  }
});

Deno.test("a site on the host's network reserves the container's port", async () => {
  const { nodes } = await sitesOf("network_mode: host, expose: [3000], x-sites: [a.example.org]");
  deepEqual(nodes["web-site"].properties, { port: 3000, sites: ["a.example.org"] });
});

Deno.test("a site without a health check gets a note", async () => {
  const { keys } = await convert("expose: [80], x-sites: [a.example.org]");
  deepEqual(keys, ["decide site-health-check"]);
});

Deno.test("an invalid entry of x-sites is reported once", async () => {
  const cases = {
    "[https://a.example.org]": /Write "a.example.org"/,
    "['a.example.org:8080']": /port: 8080/,
    "['a.example.org/{ x }']": /plain prefix/,
    "[{ name: a.example.org }]": /site: shop/,
    "[{ site: a.example.org, port: http }]": /port: 8080/,
  };
  for (const [value, fix] of Object.entries(cases)) {
    const { sites, keys, notes } = await sitesOf(`expose: [80], x-sites: ${value}`);
    deepEqual([sites, keys], [{}, ["lost x-sites"]], value);
    match(notes[0].fix!, fix);
  }
  const typo = await sitesOf("expose: [80], x-sites: [{ site: a.example.org, prot: 81 }]");
  deepEqual(typo.keys, ["lost x-sites.prot"]);
  const topLevel = await sitesOf("expose: [80]", "x-sites: [a.example.org]");
  deepEqual(topLevel.keys, ["lost x-sites"]);
});

const rule = (text: string, router = "a") => `traefik.http.routers.${router}.rule=${text}`;
const host = rule("Host(`a.example.org`)");

Deno.test("Traefik and Caddy labels become sites", async () => {
  const cases: [string[], Record<number, string[]>][] = [
    [[host, "traefik.http.services.x.loadbalancer.server.port=81"], { 81: ["a.example.org"] }],
    [[rule("Host(`A.org`, `b.org`) || Host(`c.org`)")], { 80: ["a.org", "b.org", "c.org"] }],
    [[rule("(Host(`a.org`) || Host(`b.org`)) && PathPrefix(`/api/`)")], {
      80: ["a.org/api", "b.org/api"],
    }],
    [[rule("Host(`a.org`) || (Host(`b.org`) && PathPrefix(`/x`))")], { 80: ["a.org", "b.org/x"] }],
    [[
      host,
      "traefik.http.routers.a.entrypoints=web",
      "traefik.http.routers.a.middlewares=https@docker",
      "traefik.http.routers.a.service=one",
      "traefik.http.middlewares.https.redirectscheme.scheme=https",
      rule("Host(`b.org`)", "b"),
      "traefik.http.routers.b.service=two",
      "traefik.http.routers.b.tls.certResolver=acme",
      "traefik.http.services.one.loadbalancer.server.port=1",
      "traefik.http.services.two.loadbalancer.server.port=2",
    ], { 1: ["a.example.org"], 2: ["b.org"] }],
    [[host, "traefik.enable=false"], {}],
    [["caddy=https://a.org, b.org", "caddy.reverse_proxy={{upstreams 81}}"], {
      81: ["a.org", "b.org"],
    }],
    [["caddy_1=a.org", "caddy_1.reverse_proxy=/api/* {{upstreams}}"], { 80: ["a.org/api"] }],
  ];
  for (const [lines, expected] of cases) {
    const { sites, keys } = await sitesOf(`expose: [80], ${labels(...lines)}`);
    deepEqual(sites, expected, lines.join());
    deepEqual(keys.filter((key) => key !== "differs proxy-site"), []);
    equal(keys.length > 0, Object.keys(expected).length > 0);
  }
});

Deno.test("no label is converted if a site could bypass a restriction", async () => {
  const caddy = ["caddy=a.org", "caddy.reverse_proxy={{upstreams}}"];
  const cases = [
    [host, "traefik.http.routers.a.middlewares=login@file"],
    [
      host,
      rule("Host(`a.example.org`) && PathPrefix(`/admin`)", "b"),
      "traefik.http.routers.b.middlewares=login",
      "traefik.http.middlewares.login.basicauth.users=admin",
    ],
    [host, "traefik.http.routers.a.entrypoints=intranet"],
    [host, "traefik.http.routers.a.tls.options=mutual@file"],
    [host, "traefik.http.routers.a.service=api@internal"],
    [host, "traefik.http.services.a.loadbalancer.server.scheme=https"],
    [rule("Host(`a.org`) && ClientIP(`10.0.0.0/8`)")],
    [rule("Host(`a.org`) && !PathPrefix(`/admin`)")],
    [rule("Host(`a.org`) && Host(`b.org`)")],
    [rule("PathPrefix(`/a`)")],
    [rule("Host(`*.a.org`)")],
    [...caddy, "caddy.basic_auth.admin=hash"],
    [...caddy, "caddy.tls.client_auth.mode=require"],
    ["caddy=a.org:8443", caddy[1]],
    [caddy[0], "caddy.reverse_proxy=other:80"],
    [caddy[1]],
  ];
  for (const lines of cases) {
    const { sites, keys } = await sitesOf(`expose: [80], ${labels(...lines)}`);
    deepEqual([sites, keys], [{}, ["decide proxy-labels"]], lines.join());
  }
});

Deno.test("x-sites replaces the labels, and a variable in a converted label is no input", async () => {
  const web = `expose: [80], ${labels(rule("Host(`${NAME:-a.org}`)"))}`;
  deepEqual((await sitesOf(`${web}, x-sites: []`)).sites, {});
  deepEqual((await sitesOf(`${web}, x-sites: [b.org]`)).sites, { 80: ["b.org"] });
  const { sites, inputs } = await sitesOf(web);
  deepEqual([sites, inputs], [{ 80: ["a.org"] }, undefined]);
});
