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

const office = labels("traefik.http.middlewares.office.ipallowlist.sourcerange=10.9.0.0/24");
const traefik = (settings) => `  proxy: { image: "traefik:v3", ${office}, ${settings} }`;
const sibling = (...lines) => `  other: { image: "other:1", ${labels(...lines)} }`;
const caddySite = ["caddy=a.example.org", "caddy.reverse_proxy={{upstreams}}"];
const proxyKeys = (notes) =>
  notes.filter(({ key, services }) => services.includes("web") && key.startsWith("proxy-")).map((
    { kind, key },
  ) => `${kind} ${key}`);

Deno.test("a restriction anywhere in the project prevents a site, and stops the deploy of x-sites", async () => {
  const entry = "entryPoints.websecure";
  const cases = [
    [[host], traefik(`command: [--${entry}.http.middlewares=office@docker]`)],
    [[host], traefik(`command: --providers.docker --${entry}.http.middlewares login@file`)],
    [[host], traefik("environment: [TRAEFIK_ENTRYPOINTS_WEB_HTTP_MIDDLEWARES=office]")],
    [[host], traefik(`command: [--${entry}.http.tls.options=mutual@file]`)],
    [[host], traefik(`command: ["--${entry}.address=10.9.0.1:443"]`)],
    [[host], traefik('ports: ["10.9.0.1:443:443"]')],
    [
      [host, "traefik.http.services.app.loadbalancer.server.port=80"],
      sibling(
        rule("Host(`a.example.org`) && Path(`/admin`)", "b"),
        "traefik.http.routers.b.service=app@docker",
        "traefik.http.routers.b.middlewares=login@file",
      ),
    ],
    [
      [
        host,
        "traefik.http.routers.a.middlewares=all",
        "traefik.http.middlewares.all.chain.middlewares=all,office,login@file",
      ],
      traefik("init: true"),
    ],
    [[host, "traefik.http.routers.a.entrypoints=intranet"], ""],
    [[rule("Host(`a.example.org`) && ClientIP(`10.0.0.0/8`)")], ""],
    [caddySite, sibling("caddy_1=https://a.example.org", "caddy_1.basicauth.admin=hash")],
    [[...caddySite, "caddy.route.0_forward_auth=login:80"], ""],
    [caddySite, '  proxy: { image: "x/caddy-docker-proxy:2", ports: ["127.0.0.1:80:80"] }'],
  ];
  for (const [lines, rest] of cases) {
    for (const site of [undefined, "a.example.org", "new.example.org"]) {
      const web = `expose: [80], ${labels(...lines)}${site ? `, x-sites: [${site}]` : ""}`;
      const { sites, notes } = await sitesOf(web, rest);
      const key = site ? "lost proxy-restriction" : "decide proxy-labels";
      deepEqual([sites, proxyKeys(notes)], [{}, [key]], `${web}\n${rest}`);
    }
  }
});

Deno.test("a setting that rejects no client of a site does not prevent x-sites", async () => {
  const cases = [
    [[
      host,
      "traefik.http.routers.a.middlewares=h",
      "traefik.http.middlewares.h.headers.stsseconds=1",
    ], ""],
    [[host, rule("Host(`admin.org`)", "b"), "traefik.http.routers.b.middlewares=login@file"], ""],
    [[host], traefik('ports: ["443:443", "127.0.0.1:8080:8080"]')],
    [
      [host],
      traefik(
        'command: ["--entrypoints.web.address=:80", "--entrypoints.ping.address=127.0.0.1:8082"]',
      ),
    ],
    [[], traefik("command: [--entrypoints.web.http.middlewares=office]")],
    [[...caddySite, "caddy.header=-Server"], sibling("caddy=b.org", "caddy.basicauth.admin=hash")],
  ];
  for (const [lines, rest] of cases) {
    const web = `expose: [80], x-sites: [a.example.org], ${labels(...lines)}`;
    const { sites, notes } = await sitesOf(web, rest);
    deepEqual([sites, proxyKeys(notes)], [{ 80: ["a.example.org"] }, []], `${web}\n${rest}`);
  }
});

Deno.test("a service that Traefik does not expose gets no site", async () => {
  const hidden = traefik("command: [--providers.docker.exposedByDefault=false]");
  const cases = [
    [["traefik.enable=0"], "", []],
    [["traefik.enable=F"], "", []],
    [[], hidden, []],
    [["traefik.enable=True"], hidden, ["80"]],
    [[], traefik('command: ["--providers.docker.constraints=Label(`zone`,`public`)"]'), []],
  ];
  for (const [lines, rest, ports] of cases) {
    const { sites } = await sitesOf(`expose: [80], ${labels(host, ...lines)}`, rest);
    deepEqual(Object.keys(sites), ports, lines + rest);
  }
});

Deno.test("an entry of x-sites with an unknown key is refused and not served, whatever other notes it has", async () => {
  for (const setting of ["deny: [10.9.0.0/24]", "deny: []", "deny: null", "deny: {}"]) {
    const { keys, nodes } = await convert(`x-sites: [{ site: a.example.org, ${setting} }]`);
    deepEqual([keys, nodes["web-site"]], [["lost x-sites.deny"], undefined], setting);
  }
});

Deno.test("x-sites uses the port in the proxy's labels if the service names no other port", async () => {
  const port = "traefik.http.services.a.loadbalancer.server.port=3000";
  const { sites, keys } = await sitesOf(`x-sites: [a.example.org], ${labels(host, port)}`);
  deepEqual([sites, keys], [{ 3000: ["a.example.org"] }, []]);
});

Deno.test("a misspelled x-sites gets a note", async () => {
  for (const key of ["x-site", "x-Sites"]) {
    const { notes } = await sitesOf(`${key}: []`);
    deepEqual(notes.map(({ fix }) => fix), ['Did you mean "x-sites"?']);
  }
});
