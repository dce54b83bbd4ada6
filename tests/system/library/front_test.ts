/** The template of `library/front`, judged by HAProxy and curl. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { createServer as createHttpServer } from "node:http";
import { createServer } from "node:net";
import { withGuardedAliases } from "../../../core/mesh/guarded_aliases.ts";
import {
  freePort,
  LocalFront,
  renderFront,
  run,
  selfSigned,
} from "../../support/front/local_front.ts";

/** Replicas that answer with the request's head. `/drop` gets no response, and `/crash` also ends the replica. */
async function replicas(count = 1) {
  const received = [];
  const servers = Array.from({ length: count }, (_, index) =>
    createServer((socket) => {
      let head = "";
      socket.on("error", () => {}).on("data", (data) => {
        if (head.includes("\r\n\r\n") || !(head += data).includes("\r\n\r\n")) return;
        received.push(index);
        if (head.includes(" /crash ")) servers[index].close();
        if (/ \/(crash|drop) /.test(head)) return socket.end();
        socket.end(
          `HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: ${head.length}\r\n\r\n${head}`,
        );
      });
    }));
  for (const each of servers) await new Promise((resolve) => each.listen(0, "127.0.0.1", resolve));
  return {
    received,
    to: servers.map((each) => each.address().port),
    [Symbol.asyncDispose]: () =>
      Promise.all(servers.map((each) => new Promise((resolve) => each.close(resolve)))),
  };
}

const from = (last) => ["--interface", `127.0.0.${last}`];

Deno.test("replicas take turns, and a delivered GET is repeated once, on another replica", async () => {
  await using web = await replicas(3);
  await using front = await LocalFront.start([{ name: "a.test", to: web.to }]);
  for (let each = 0; each < 6; each++) await front.status("a.test");
  deepEqual(web.received.splice(0), [1, 2, 0, 1, 2, 0]);
  equal(await front.status("a.test/drop"), 502);
  deepEqual(web.received.splice(0), [1, 2]);
  equal(await front.status("a.test/drop", "-d", "order"), 502);
  equal(web.received.splice(0).length, 1);
  equal(await front.status("a.test/crash"), 502);
  equal(web.received.length, 2);
  for (let each = 0; each < 3; each++) equal(await front.status("a.test", "-d", "order"), 200);
});

Deno.test("no request is repeated with repeat_requests off, and an only replica gets it twice", async () => {
  await using web = await replicas(3);
  for (
    const [to, inputs, count] of [[web.to, { repeat_requests: false }, 1], [[web.to[0]], {}, 2]]
  ) {
    await using front = await LocalFront.start([{ name: "a.test", to }], inputs);
    for (const version of ["--http1.1", "--http2"]) {
      equal(await front.status("a.test/drop", version), 502);
      equal(web.received.splice(0).length, count);
    }
  }
});

Deno.test("a busy site reuses connections, but only for requests that may be repeated", async () => {
  const received = [];
  await using web = createHttpServer({ keepAliveTimeout: 0 }, ({ socket, url }, response) => {
    received.push({ url, socket, isReused: received.some((it) => it.socket === socket) });
    if (url === "/drop") socket.destroy();
    else response.end();
  });
  await new Promise((resolve) => web.listen(0, "127.0.0.1", resolve));
  const front = new LocalFront();
  // Every site counts as busy, so that the machine's speed does not matter.
  await using _ = await front.load(() =>
    renderFront([{ name: "a.test", to: [web.address().port] }], front).replace(
      /(be_sess_rate ge) \d+/,
      "$1 0",
    )
  );
  const get = () => front.curl("a.test/get", ...Array(30).fill("a.test/get"));
  const of = (path) => received.filter(({ url }) => url === path);
  await Promise.all([
    get(),
    front.curl("a.test/post", "-d", "order", ...Array(10).fill("a.test/post")),
  ]);
  ok(of("/get").some(({ isReused }) => isReused));
  deepEqual(of("/post").map(({ isReused }) => isReused), Array(11).fill(false));
  equal(
    await front.curl("a.test/drop", "-o", "/dev/null", "-o", "/dev/null", "a.test/get"),
    "200 502",
  );
  equal(of("/drop").length, 2);
  // Draining waits for all connections.
  await get();
  const isOpen = () => received.some(({ socket }) => !socket.destroyed);
  for (let attempt = 0; attempt < 600 && isOpen(); attempt++) {
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  equal(isOpen(), false);
});

Deno.test("a request gets past several replicas that refuse connections", async () => {
  await using web = await replicas();
  await using front = await LocalFront.start([{
    name: "a.test",
    to: [...web.to, freePort(), freePort(), freePort()],
  }]);
  for (let each = 0; each < 4; each++) equal(await front.status("a.test"), 200);
});

Deno.test("an allow list and a login hold for every spelling of their path", async () => {
  await using web = await replicas();
  const { to } = web;
  await using front = await LocalFront.start(
    [
      { name: "*.a.test", to },
      { name: "b.a.test", path: "/admin/open", to },
      {
        name: "b.a.test",
        path: "/admin",
        to,
        settings: { allow: ["127.0.0.8/30", "2001:db8::/32"] },
      },
      { name: "b.a.test", path: "/staff", to, settings: { login: "staff" } },
      { name: "b.a.test", to },
      { name: "c.a.test", to, settings: { login: "missing" } },
    ],
    {},
    { "team.staff": `ann:${await run("openssl", "passwd", "-6", "sesame")}` },
  );
  const spellings = String
    .raw`/admin /admin/ /admin?x //admin /%61dmin /%2561dmin /ADMIN /./admin /x/../admin /x/%2e%2e/admin
    /x/..;/admin /x%2f..%2fadmin /x\..\admin /%2fadmin /admin%2fx /admin;x /;x/admin /;%2fx/admin /admin.json /admin%20 /admin%00
    /admin%3f /admin#x //host/admin /%61dmin/%zz /admin/open/.. /admin/open/../x /%61dmin/OPEN admin https://b.a.test/admin /staff /St%61ff
    /%25%36%31dmin /%256%31dmin /%25%361dmin /%2525%36%31dmin /%25%32%35%36%31dmin /x;%25%32%66..%25%32%66admin /%25u0061dmin`;
  for (const target of spellings.split(/\s+/)) {
    match(
      String(await front.status("b.a.test", "--http1.1", "--request-target", target)),
      /^40[013]$/,
      target,
    );
  }
  for (
    const header of [
      "X-Forwarded-For: 127.0.0.9",
      "Host: B.a.test.:443",
      "Host: b.a.test/x",
      "Host: b.a.test:/x",
    ]
  ) {
    match(
      String(await front.status("b.a.test/admin", "--http1.1", "-H", header)),
      /^40[034]$/,
      header,
    );
  }
  equal(await front.status("b.a.test/admin", "-d", "order"), 403);
  equal(await front.status("b.a.test/staff", "-u", "ann:wrong"), 401);
  equal(await front.status("c.a.test", "-u", "ann:sesame"), 401);
  deepEqual(web.received, []);
  equal(await front.status("b.a.test/admin/x", ...from(9), "-d", "order"), 200);
  equal(await front.status("b.a.test/staff", "-u", "ann:sesame"), 200);
  for (
    const path of [
      "/",
      "/administrator",
      "/admin/open/a.css",
      "/a%2Fb/100%25;v=1",
      "/a%2520b",
      "/x//admin",
      "/.well-known/x",
    ]
  ) {
    equal(await front.status(`b.a.test${path}`), 200, path);
  }
});

Deno.test("wildcards, redirects, prefixes, HSTS, compression and HTTP/2 apply to their sites only", async () => {
  await using web = await replicas();
  await using grpc = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url }) => new Response(url),
  );
  const { to } = web;
  await using front = await LocalFront.start([
    { name: "*.a.test", to },
    {
      name: "a.test",
      path: "/~v.1",
      to,
      settings: { strip_prefix: true, hsts_seconds: 60, compress: true },
    },
    { name: "a.test", path: "/old", to: [], settings: { redirect: "b.test/new" } },
    { name: "grpc.a.test", path: "/x", to: [grpc.addr.port], settings: { http2: true } },
    { name: "www.a.test", to: [], settings: { redirect: "a.test" } },
  ]);
  deepEqual(
    await Promise.all(
      ["x.a.test", "x.y.a.test", "a.test", "grpc.a.test"].map((it) => front.status(it)),
    ),
    [200, 404, 404, 404],
  );
  const locations = ["www.a.test/x?y", "a.test/old/x?y", "http://x.a.test/x?y"].map((it) =>
    front.curl(it, "-w", "%{redirect_url}")
  );
  deepEqual(await Promise.all(locations), [
    "https://a.test/x?y",
    "https://b.test/new/x?y",
    "https://x.a.test/x?y",
  ]);
  const response = await front.curl("a.test/~v.1/x?y", "-i", "--compressed");
  for (
    const line of [
      /^GET \/x\?y /m,
      /^x-forwarded-prefix: \/~v.1/m,
      /^strict-transport-security: max-age=60/m,
      /^content-encoding: gzip/m,
    ]
  ) {
    match(response, line);
  }
  doesNotMatch(
    await front.curl("x.a.test", "-i", "--compressed"),
    /strict-transport|content-encoding/,
  );
  // Only HTTP/2 tells the replica the scheme.
  equal(
    await front.curl("grpc.a.test/x", "-d", "", "-H", "Content-Type: application/grpc"),
    "https://grpc.a.test/x 200",
  );
  equal(front.read("errors").replace(/.*(NOTICE|mworker).*\n/g, ""), "");
});

Deno.test("an own certificate serves only its site's name, and a rejected one harms no other site", async () => {
  await using front = await LocalFront.start(
    [
      { name: "a.test", to: [], settings: { certificate: "own" } },
      { name: "b.test", to: [] },
      { name: "c.test", to: [], settings: { certificate: "bad" } },
    ],
    {},
    { "own.pem": await selfSigned(["a.test", "b.test"], "rsa:2048"), "bad.pem": "damaged" },
  );
  const subjectOf = async (name) =>
    /subject: CN ?= ?(\S+)/.exec(await front.curl(name, "-v", "--stderr", "-"))[1];
  deepEqual([await subjectOf("a.test"), await subjectOf("b.test")], ["a.test", "issued"]);
  match(front.read("errors"), /^c.test: HAProxy rejects the certificate/m);
});

Deno.test("only a trusted proxy names the client and its protocol", async () => {
  await using web = await replicas();
  const sites = [{ name: "a.test", to: web.to }, {
    name: "b.test",
    to: web.to,
    settings: { allow: ["192.0.2.1"] },
  }];
  const inputs = { trusted_proxies: ["127.0.0.8/30"] };
  const headers = (chain) => ["-H", `X-Forwarded-For: ${chain}`, "-H", "X-Forwarded-Proto: https"];
  await using front = await LocalFront.start(sites, inputs);
  match(
    await front.curl("http://b.test", ...from(9), ...headers("192.0.2.1, 127.0.0.10")),
    /^x-forwarded-for: 192.0.2.1\r/m,
  );
  equal(await front.status("b.test", ...from(9), ...headers("192.0.2.1"), "-d", "order"), 200);
  equal(await front.status("b.test", ...from(9), ...headers("192.0.2.1, 192.0.2.2")), 403);
  equal(await front.status("b.test", ...from(9), ...headers("192.0.2.1, unknown")), 400);
  equal(await front.status("b.test", ...headers("192.0.2.1")), 403);
  equal(await front.status("http://a.test", ...headers("192.0.2.1")), 308);
  equal(await front.status("http://a.test", ...from(9)), 308);
  await using second = await LocalFront.start(sites, { ...inputs, proxy_protocol: true });
  match(
    await second.curl(
      "a.test",
      ...from(9),
      "--haproxy-protocol",
      ...headers("192.0.2.1"),
      "-d",
      "x",
    ),
    /^x-forwarded-for: 127.0.0.9\r/m,
  );
  equal(await second.status("a.test"), 200);
  equal(await second.status("http://a.test", "--haproxy-protocol"), 400);
});

/** Returns the status of a request from any client address, which a trusted proxy passes with the PROXY protocol. */
async function statusFrom(front, client, head) {
  using connection = await Deno.connect({ hostname: "127.0.0.1", port: front.ports.http });
  const line = client.includes(":") ? `TCP6 ${client} ::1` : `TCP4 ${client} 127.0.0.1`;
  await connection.write(new TextEncoder().encode(`PROXY ${line} 1 80\r\n${head}\r\n\r\n`));
  return Number((await new Response(connection.readable).text()).split(" ")[1]);
}

/** The 6to4 and the IPv4-compatible form of 10.9.0.5. Neither proves that the client has that address. */
const lookalikes = ["2002:a09:5::1", "::10.9.0.5"];

Deno.test("an IPv4 entry of an allow list admits no IPv6 address that only contains the IPv4 address", async () => {
  await using web = await replicas();
  const site = (name, ...allow) => ({ name, to: web.to, settings: { allow } });
  await using front = await LocalFront.start([
    site("subnet.test", "10.9.0.0/24", "2001:db8::/32"),
    site("address.test", "10.9.0.5"),
    site("any.test", "0.0.0.0/0"),
    site("named.test", "10.9.0.0/24", "2002:a09:5::/48"),
  ], { trusted_proxies: ["127.0.0.1"] });
  const status = (name, client) => front.status(name, "-H", `X-Forwarded-For: ${client}`);
  for (const name of ["subnet.test", "address.test", "any.test"]) {
    for (const client of lookalikes) equal(await status(name, client), 403, `${client} at ${name}`);
    // A proxy with one socket for both families reports an IPv4 client in the mapped form.
    for (const client of ["10.9.0.5", "::ffff:10.9.0.5"]) equal(await status(name, client), 200);
  }
  equal(await status("subnet.test", "10.9.1.5"), 403);
  equal(await status("address.test", "10.9.0.4"), 403);
  equal(await status("subnet.test", "2001:db8::1"), 200);
  equal(await status("named.test", lookalikes[0]), 200);
});

Deno.test("an IPv6 address that contains the address of a trusted proxy is not trusted", async () => {
  await using web = await replicas();
  const sites = [{ name: "a.test", to: web.to, settings: { allow: ["192.0.2.1"] } }];
  const inputs = { trusted_proxies: ["10.9.0.0/24"] };
  const front = new LocalFront();
  // The listener takes the connection's source from the test, because loopback has no such addresses.
  await using _ = await front.load(() =>
    renderFront(sites, { ...front, inputs }).replace("name plain", "$& accept-proxy")
  );
  const status = (source, chain) =>
    statusFrom(
      front,
      source,
      `GET / HTTP/1.0\r\nHost: a.test\r\nX-Forwarded-Proto: https\r\nX-Forwarded-For: ${chain}`,
    );
  equal(await status("10.9.0.5", "192.0.2.1, 10.9.0.6"), 200);
  for (const client of lookalikes) {
    equal(await status(client, "192.0.2.1"), 308, client);
    equal(await status("10.9.0.5", `192.0.2.1, ${client}`), 403, client);
  }
});

Deno.test("the header limit and the page for a site that is down follow the inputs", async () => {
  await using web = await replicas();
  const page = `<p title='a'>"$HOME" \\n 100% # ü</p>\nbackend x`;
  await using front = await LocalFront.start([{ name: "a.test", to: web.to }, {
    name: "b.test",
    to: [],
  }], { header_kilobytes: 32, down_page: page });
  equal(await front.status("a.test", "-H", `Cookie: ${"a".repeat(31_000)}`), 200);
  equal(await front.status("a.test", "--http1.1", "-H", `Cookie: ${"a".repeat(36_000)}`), 400);
  equal(await front.curl("b.test"), `${page} 503`);
});

Deno.test("each request is logged and counted once for its site, without credentials", async () => {
  await using web = await replicas(2);
  await using front = await LocalFront.start([{ name: "a.test", path: "/api", to: web.to }]);
  await front.status("a.test/api/x;session=sesame?token=sesame", "-u", "ann:sesame", "-d", "order");
  const metrics = await run(
    "curl",
    "-s",
    "--noproxy",
    "*",
    `127.0.0.1:${front.ports.metrics}/metrics`,
  );
  match(metrics, /^haproxy_backend_http_responses_total\{proxy="site.a.test:api",code="2xx"\} 1$/m);
  const lines = front.read("log").split("\n").filter((line) => line.includes("site:"));
  match(
    lines.join("\n"),
    /^<30>site:team\/shop\/a.test\/api: 127.0.0.1 200 bytes=\d+ ms=\d+ end=-- POST a.test\/api\/x$/,
  );
});

Deno.test("no spelling of a path below strip_prefix reaches a restricted path", async () => {
  await using web = await replicas();
  const site = (path, settings) => ({ name: "a.test", path, backend: "b", to: web.to, settings });
  await using front = await LocalFront.start(withGuardedAliases([
    site("/admin", { allow: ["127.0.0.9"] }),
    site("/api", { strip_prefix: true }),
  ], ["redirect"]));
  const paths = ["admin", "admin/x", "Admin", "%61dmin", "/admin", "x/../admin", "admin.php"];
  deepEqual(
    await Promise.all(paths.map((it) => front.status(`a.test/api/${it}`, "--path-as-is"))),
    [403, 403, 400, 400, 400, 400, 400],
  );
  deepEqual(web.received, []);
  equal(await front.status("a.test/api/users"), 200);
  equal(
    await front.curl("a.test/api/admin/x?y", ...from(9), "-w", "%{redirect_url}"),
    "https://a.test/admin/x?y",
  );
});
