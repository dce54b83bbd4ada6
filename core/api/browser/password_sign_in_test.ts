import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import { BrowserProxy } from "./browser_proxy.ts";
import { type PasswordOptions, PasswordSignIn, sessionSecondsMax } from "./password_sign_in.ts";
import { proxiedSite } from "./site.ts";

const url = "https://wall.example.org";
const password = "a long & wordy password";

function startProxy(changed: Partial<PasswordOptions> = {}) {
  const time = { ms: 1_000_000 };
  const clock = { nowMs: () => time.ms, monotonicMs: () => time.ms };
  const proxy = new BrowserProxy({
    connection: serveInMemory(fakeAgent()),
    site: proxiedSite(url, "10.0.0.5:8321"),
    newWord: () => "word",
    passwords: new PasswordSignIn({ password, pepper: "key", clock, ...changed }),
  });
  const request = (path: string, headers: Record<string, string> = {}, body?: URLSearchParams) =>
    proxy.fetch(
      new Request(url + path, {
        method: body ? "POST" : "GET",
        body,
        headers: { host: "wall.example.org", ...headers },
      }),
    );
  const signIn = (form: Record<string, string>, headers: Record<string, string> = {}) =>
    request("/sign-in", { origin: url, ...headers }, new URLSearchParams(form));
  const statusWith = async (cookie: string) => (await request("/v1/status", { cookie })).status;
  return { time, request, signIn, statusWith };
}

const cookieOf = (response: Response) => response.headers.get("set-cookie")?.split(";")[0];

Deno.test("an anonymous browser gets the password form, and no data", async () => {
  const { request } = startProxy();
  const page = await request("/wall", { accept: "text/html" });
  assert.deepEqual([page.status, page.headers.get("referrer-policy")], [403, "same-origin"]);
  assert.match(await page.text(), /name="next" value="\/wall".*type="password"/s);
  for (const path of ["/v1/status", "/enter/word/now"]) {
    const { problems } = await (await request(path)).json();
    assert.equal(problems[0].code, "API_SIGN_IN_REFUSED");
  }
});

Deno.test("only the right password from the dashboard's own page signs in, and never redirects to another site", async () => {
  const { signIn } = startProxy();
  assert.equal(cookieOf(await signIn({ password: "wrong" })), undefined);
  assert.equal(cookieOf(await signIn({})), undefined);
  assert.equal(cookieOf(await signIn({ password }, { origin: "https://example.org" })), undefined);
  const accepted = await signIn({ password, next: "/wall?a=1" });
  assert.equal(accepted.headers.get("location"), `${url}/wall?a=1`);
  assert.match(accepted.headers.get("set-cookie")!, /^__Host-.*HttpOnly; SameSite=Strict; Secure$/);
  for (
    const next of ["//example.org", "https://example.org", "/.//example.org", "/\\example.org"]
  ) {
    const location = (await signIn({ password, next })).headers.get("location")!;
    assert.equal(new URL(location).origin, url, next);
  }
});

Deno.test("a session is valid after a restart, until it expires or the password or context changes", async () => {
  const cookie = cookieOf(await startProxy().signIn({ password }))!;
  assert.equal(await startProxy({ password: "another" }).statusWith(cookie), 403);
  assert.equal(await startProxy({ pepper: "another" }).statusWith(cookie), 403);
  const { time, statusWith } = startProxy();
  assert.equal(await statusWith(`other=1; ${cookie}`), 200);
  assert.equal(await statusWith(cookie.replace("=", "=9")), 403, "the expiry is signed");
  assert.equal(await statusWith("__Host-khutulun=word"), 403);
  time.ms += sessionSecondsMax * 1_000;
  assert.equal(await statusWith(cookie), 403);
});

Deno.test("wrong passwords block their client for a minute, but no other client", async () => {
  const { time, signIn } = startProxy();
  for (let attempt = 0; attempt < 10; attempt++) {
    await signIn({ password: "wrong" }, { "x-forwarded-for": `10.9.9.${attempt}, 192.0.2.1` });
  }
  const isAccepted = async (client: string) =>
    (await signIn({ password }, { "x-forwarded-for": client })).status === 303;
  assert.deepEqual([await isAccepted("192.0.2.1"), await isAccepted("192.0.2.2")], [false, true]);
  time.ms += 60_000;
  assert.equal(await isAccepted("192.0.2.1"), true);
});
