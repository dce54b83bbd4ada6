import assert from "node:assert/strict";
import { fail } from "../../base/mod.ts";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import type { Connection } from "../client.ts";
import { BrowserProxy } from "./browser_proxy.ts";
import { loopbackSite, proxiedSite, type Site } from "./site.ts";

const url = "http://127.83.12.7:40123";

interface Visit {
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

function openDoor(
  connection: Connection = serveInMemory(fakeAgent()),
  site: Site = loopbackSite(url),
) {
  let words = 0;
  const entered: number[] = [];
  const door = new BrowserProxy({
    connection,
    site,
    newWord: () => `word${++words}`.padEnd(12, "x"),
    onEntered: () => entered.push(words),
  });
  const host = new URL(site.url).host;
  const visit = (address: string, { method, headers, body }: Visit = {}) =>
    door.fetch(
      new Request(new URL(address, site.url), { method, body, headers: { host, ...headers } }),
    );
  /** Signs a browser in, and returns the session cookie as a request header. */
  const enter = async () => {
    const answer = await visit(`${door.invite()}/now`);
    assert.equal(answer.status, 303);
    return { cookie: answer.headers.get("set-cookie")!.split(";")[0] };
  };
  return { door, visit, enter, entered };
}

async function codeOf(answer: Response): Promise<string> {
  const { problems: [{ code }] } = await answer.json();
  return code;
}

Deno.test("a sign-in token admits one browser, and a link preview does not consume the token", async () => {
  const { door, visit, entered } = openDoor();
  const link = door.invite();
  for (let looks = 0; looks < 2; looks++) {
    const page = await visit(link);
    assert.equal(page.headers.get("set-cookie"), null);
    assert.match(await page.text(), new RegExp(`content="0;url=${new URL(link).pathname}/now"`));
  }
  const first = await visit(`${link}/now`);
  assert.match(
    first.headers.get("set-cookie")!,
    /^khutulun-\w+=\w+; Path=\/; HttpOnly; SameSite=Strict$/,
  );
  assert.equal(entered.length, 1);
  for (const address of [link, `${link}/now`, `${url}/enter/`, `${url}/enter/undefined/now`]) {
    const again = await visit(address);
    assert.deepEqual([again.status, again.headers.get("set-cookie")], [403, null]);
    assert.equal(await codeOf(again), "API_SIGN_IN_REFUSED");
  }
});

Deno.test("a signed-in browser is redirected to the home page without consuming the token", async () => {
  const { door, visit, enter, entered } = openDoor();
  const headers = await enter();
  const next = door.invite();
  assert.match(await (await visit(next, { headers })).text(), /content="0;url=\/"/);
  assert.equal(entered.length, 1);
  assert.equal((await visit(`${next}/now`)).status, 303);
});

Deno.test("BrowserProxy rejects requests without its cookie, with an HTML page for navigations", async () => {
  const { visit, enter } = openDoor();
  const { cookie } = await enter();
  const [name] = cookie.split("=");
  for (const shown of ["", `${name}=`, `other=1; ${cookie}x`]) {
    const answer = await visit("/v1/service", { headers: { cookie: shown } });
    assert.equal(answer.status, 403);
    assert.equal(await codeOf(answer), "API_SIGN_IN_REFUSED");
  }
  const page = await visit("/", { headers: { accept: "text/html,*/*" } });
  assert.match(await page.text(), /<h1>This browser is not signed in<\/h1>/);
  assert.equal(
    (await visit("/v1/service", { headers: { cookie: `other=1; ${cookie}` } })).status,
    200,
  );
});

Deno.test("BrowserProxy accepts only loopback host names, on any port", async () => {
  const { visit, enter } = openDoor();
  const headers = await enter();
  const statusAs = async (host: string) =>
    (await visit("/v1/status", { headers: { ...headers, host } })).status;
  for (const host of ["127.83.12.7:40123", "127.0.0.1:8321", "localhost:9000", "[::1]:1"]) {
    assert.equal(await statusAs(host), 200, host);
  }
  for (const host of ["shop.example", "127.0.0.1.shop.example", "10.0.0.1", "", "localhost/x"]) {
    assert.equal(await statusAs(host), 403, host);
  }
});

Deno.test("BrowserProxy accepts changes only from its own origin", async () => {
  const agent = fakeAgent();
  const { visit, enter } = openDoor(serveInMemory(agent));
  const headers = await enter();
  const change = async (origin: Record<string, string>) => {
    const all = { ...headers, ...origin, "content-type": "application/json" };
    return (await visit("/v1/service/default/hello/restart", {
      method: "POST",
      headers: all,
      body: "{}",
    }))
      .status;
  };
  assert.equal(await change({}), 403);
  for (
    const origin of [
      "null",
      "http://shop.example",
      "http://127.83.12.7",
      "https://127.83.12.7:40123",
    ]
  ) {
    assert.equal(await change({ origin }), 403, origin);
  }
  assert.deepEqual(agent.calls, []);
  assert.equal(await change({ origin: url }), 200);
});

Deno.test("behind a TLS proxy, BrowserProxy accepts the proxy's name and sets a secure cookie", async () => {
  const site = proxiedSite("https://wall.example.org", "10.0.0.5:8321");
  const { door, visit } = openDoor(undefined, site);
  const link = door.invite();
  assert.match(link, /^https:\/\/wall\.example\.org\/enter\//);
  const answer = await visit(`${link}/now`, { headers: { host: "10.0.0.5:8321" } });
  const cookie = answer.headers.get("set-cookie")!;
  assert.match(cookie, /^__Host-khutulun=\w+; Path=\/; HttpOnly; SameSite=Strict; Secure$/);
  const headers = { cookie: cookie.split(";")[0] };
  assert.equal((await visit("/v1/status", { headers })).status, 200);
  const other = { ...headers, host: "127.0.0.1:8321" };
  assert.equal((await visit("/v1/status", { headers: other })).status, 403);
});

Deno.test("BrowserProxy reports agent errors and an unreachable agent as HTML or JSON", async () => {
  const away = () =>
    Promise.resolve().then(() => fail("API_AGENT_NOT_RUNNING", { what: "It <is> away" }));
  const { visit, enter } = openDoor({ ...serveInMemory(fakeAgent()), fetch: away });
  const headers = await enter();
  const data = await visit("/v1/service", { headers });
  assert.equal(data.status, 503);
  assert.equal(await codeOf(data), "API_AGENT_NOT_RUNNING");
  const page = await visit("/", { headers: { ...headers, accept: "text/html" } });
  const text = await page.text();
  assert.match(text, /<h1>It &#60;is&#62; away<\/h1>/);
  assert.match(text, /http-equiv="refresh" content="5"/);

  const caller = { role: "none", name: "", from: "10.0.0.9" } as const;
  const refusing = openDoor(serveInMemory(fakeAgent(), { caller }));
  const accept = { ...await refusing.enter(), accept: "text/html" };
  const refused = await refusing.visit("/", { headers: accept });
  assert.equal(refused.status, 403);
  assert.match(await refused.text(), /<h1>Access denied/);
});

Deno.test("BrowserProxy forwards no cookies, rejects commands, and resumes event streams", async () => {
  const asked: Headers[] = [];
  const agent = serveInMemory(fakeAgent());
  const { visit, enter } = openDoor({
    ...agent,
    fetch(address, init) {
      asked.push(new Headers(init.headers));
      return agent.fetch(address, init);
    },
  });
  const headers = await enter();
  const exec = "/v1/service/default/hello/exec?instance=web-0&argv=sh";
  const upgrade = { ...headers, connection: "upgrade", upgrade: "websocket" };
  assert.equal((await visit(exec, { headers: upgrade })).status, 400);
  assert.deepEqual(asked, []);
  const events = await visit("/v1/event/watch", { headers: { ...headers, "last-event-id": "7" } });
  assert.equal(events.headers.get("content-type"), "text/event-stream");
  await events.body!.cancel();
  assert.deepEqual([...asked[0]], [["last-event-id", "7"]]);
});

Deno.test("BrowserProxy forwards only the requests of the dashboard's pages, and no templates", async () => {
  const agent = fakeAgent();
  const { visit, enter } = openDoor(serveInMemory(agent));
  const headers = { ...await enter(), origin: url };
  const status = async (method: string, address: string, body?: object) =>
    (await visit(address, { method, headers, body: body && JSON.stringify(body) })).status;
  const refused = [
    "POST /v1/secret/default/key/value",
    "GET /v1/secret",
    "POST /v1/token",
    "POST /v1/context",
    "GET /v1/receiver",
    "POST /v1/package/plugin/common",
    "POST /v1/service/default/hello/run",
    "GET /service/../v1/token",
    "GET /v1/%74oken",
  ];
  for (const line of refused) {
    const [method, address] = line.split(" ");
    assert.equal(await status(method, address), 404, line);
  }
  const hello = "/v1/service/default/hello";
  const ref = { namespace: "default", service: "hello" };
  const template = { name: "other" };
  const plan = { ref, baseGeneration: 1, request: { ref, template }, digest: "" };
  assert.equal(await status("PUT", hello, { template }), 400);
  assert.equal(await status("PUT", hello, { plan }), 400);
  assert.deepEqual(agent.calls, []);
  assert.equal(await status("PUT", hello, { plan: { ...plan, request: { ref } } }), 200);
});
