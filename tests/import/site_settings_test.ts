/** The conversion of site settings, from `x-sites` and from Traefik and Caddy labels. */
import { deepEqual, match } from "node:assert/strict";
import { convert } from "./convert_web.ts";

const hash = `$2y$05$${"a".repeat(53)}`;

/** Returns the settings by site, with `{}` for a plain site. */
async function settingsOf(web, rest = "", files = {}) {
  const result = await convert(
    `healthcheck: { test: [CMD, 'true'] }, expose: [80], ${web}`,
    rest,
    files,
  );
  const sites = {};
  for (const { properties } of Object.values(result.nodes)) {
    for (const site of properties?.sites ?? []) sites[site] = {};
    Object.assign(sites, properties?.site_settings);
  }
  return { ...result, sites };
}

const labels = (lines) => `labels: ${JSON.stringify(lines).replaceAll("$", () => "$$")}`;
const router = (rule, list, name = "a") => [
  `traefik.http.routers.${name}.rule=${rule}`,
  ...list ? [`traefik.http.routers.${name}.middlewares=${list}`] : [],
];
const middleware = (...options) => options.map((each) => `traefik.http.middlewares.${each}`);
const host = "Host(`a.org`)";
const office = middleware("office.ipAllowList.sourceRange=10.9.0.0/24, ::1");
const allow = ["10.9.0.0/24", "::1"];
const caddy = ["caddy=a.org", "caddy.reverse_proxy={{upstreams}}"];

Deno.test("x-sites takes every setting, and secrets of the project or the cluster", async () => {
  const { sites, keys } = await settingsOf(
    `x-sites: ["*.a.org", { site: www.a.org, redirect: a.org }, { site: a.org/x/, allow: 10.9.0.1, login: staff_list, certificate: tls,
      strip_prefix: true, hsts_seconds: "\${AGE:-60}", compress: "\${GZIP:-true}", http2: true }]`,
    "secrets: { staff_list: { file: users } }",
    { "shop/users": `ann:${hash}\n` },
  );
  deepEqual(keys, ["decide secret-value"]);
  deepEqual(sites, {
    "*.a.org": {},
    "www.a.org": { redirect: "a.org" },
    "a.org/x": {
      allow: ["10.9.0.1"],
      login: "shop--staff-list",
      certificate: "tls",
      strip_prefix: true,
      hsts_seconds: 60,
      compress: true,
      http2: true,
    },
  });
});

Deno.test("an invalid or empty restriction stops the deploy, and no other site of the service is served", async () => {
  const cases = [
    "allow: []",
    "allow: null",
    "allow: {}",
    "allow: [office]",
    "allow: ['1.2.3.4::']",
    "login: null",
    "login: false",
    "login: 'a:b'",
    "redirect: 'https://b.org'",
    "compress: gzip",
  ];
  for (const setting of cases) {
    const { sites, keys } = await settingsOf(`x-sites: [a.org, { site: a.org/x, ${setting} }]`);
    deepEqual([sites, keys], [{}, ["lost x-sites", "lost x-sites"]], setting);
  }
  const { sites, notes } = await settingsOf("x-sites: [a.org/, { site: a.org, login: staff }]");
  deepEqual(sites, {});
  match(notes.map(({ what }) => what).join(), /listed twice/);
});

Deno.test("middlewares and directives become settings", async () => {
  const login = "shop--login-a-org";
  const cases = [
    [[
      ...router(host, "all@docker"),
      ...office,
      ...middleware(
        "all.chain.middlewares=office,b,all",
        `b.basicauth.users=ann:${hash},bob:${hash}`,
      ),
    ], { "a.org": { allow, login } }],
    [[
      ...router(host, "r", "b"),
      ...router(host, "office"),
      ...office,
      ...middleware("r.redirectscheme.scheme=https"),
    ], { "a.org": { allow } }],
    [[
      ...router(`${host} && PathPrefix(\`/x\`)`, "s,c,h"),
      ...middleware("s.stripprefix.prefixes=/x", "c.compress=true", "h.headers.stsSeconds=60"),
      "traefik.http.services.a.loadbalancer.server.scheme=h2c",
    ], { "a.org/x": { strip_prefix: true, compress: true, hsts_seconds: 60, http2: true } }],
    [[
      ...router("Host(`a.org`, `www.a.org`)", "w"),
      ...middleware(
        "w.redirectregex.regex=^https?://www\\.(.+)",
        "w.redirectregex.replacement=https://${1}",
      ),
    ], { "a.org": {}, "www.a.org": { redirect: "a.org" } }],
    [[
      ...caddy,
      `caddy.basic_auth.ann=${hash}`,
      "caddy.@out.not=remote_ip 10.9.0.0/24 ::1",
      "caddy.respond=@out 403",
      "caddy.encode=gzip",
    ], { "a.org": { allow, login, compress: true } }],
    [[
      "caddy=*.a.org",
      "caddy.handle_path=/x/*",
      "caddy.handle_path.0_reverse_proxy={{upstreams h2c 80}}",
      "caddy_1=b.org",
      "caddy_1.redir=https://a.org{uri}",
    ], { "*.a.org/x": { http2: true, strip_prefix: true }, "b.org": { redirect: "a.org" } }],
  ];
  for (const [lines, expected] of cases) {
    deepEqual((await settingsOf(labels(lines))).sites, expected, lines.join());
  }
});

Deno.test("labels are not converted if the front would enforce a restriction differently", async () => {
  const cases = [
    [...router(host, "office"), ...office, ...middleware("office.ipallowlist.ipstrategy.depth=2")],
    [...router(host, "office,b"), ...office, ...middleware("b.ipallowlist.sourcerange=10.0.0.0/8")],
    [...router(host, "office,login@file"), ...office],
    [...router(host, "b"), ...middleware("b.basicauth.users=ann:$apr1$a$b")],
    [...router(host, "b"), ...middleware("b.basicauth.usersfile=/users")],
    [...router(host, "b"), ...middleware("b.basicauth.realm=staff")],
    [...router(host, "office"), ...router(host, "", "b"), ...office],
    [...router(`${host} && PathPrefix(\`/admin\`)`, "office"), ...router(host, "", "b"), ...office],
    [...caddy, "caddy.basicauth=/admin/*", `caddy.basicauth.ann=${hash}`],
    [...caddy, `caddy.basicauth_1.ann=${hash}`, `caddy.basicauth_2.bob=${hash}`],
    [...caddy, `caddy.basicauth.ann=${hash.replace("05", "14")}`],
    [...caddy, "caddy_1=a.org", `caddy_1.basicauth.ann=${hash}`],
    [
      ...caddy,
      "caddy_1=a.org",
      "caddy_1.reverse_proxy=/x* {{upstreams}}",
      `caddy_1.basicauth.ann=${hash}`,
    ],
    [
      "caddy=a.org",
      "caddy.reverse_proxy=/y* {{upstreams}}",
      "caddy_1=a.org",
      "caddy_1.reverse_proxy=/x* {{upstreams}}",
      `caddy_1.basicauth.ann=${hash}`,
    ],
    [...caddy, "caddy.@out.remote_ip=10.9.0.0/24", "caddy.respond=@out 403"],
    [...caddy, "caddy.handle_path=/admin/*"],
  ];
  for (const lines of cases) {
    const { sites, keys } = await settingsOf(labels(lines));
    deepEqual(
      [sites, keys.filter((it) => it.includes("proxy"))],
      [{}, ["decide proxy-labels"]],
      lines.join(),
    );
  }
});
