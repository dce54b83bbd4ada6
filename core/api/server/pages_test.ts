import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";

const files: Readonly<Record<string, string>> = {
  "index.html": "<!doctype html>",
  "app.js": `// ${"x".repeat(5_000)}`,
};
const readPage = (name: string) =>
  Promise.resolve(name in files ? new TextEncoder().encode(files[name]) : undefined);

Deno.test("ApiServer serves every dashboard route with a strict Content Security Policy", async () => {
  const connection = serveInMemory(fakeAgent(), { readPage });
  for (const address of ["/", "/wall", "/service/default/shop?at=web-0", "/host/alpha"]) {
    const answer = await connection.fetch(address, {});
    assert.equal(await answer.text(), files["index.html"], address);
    assert.equal(answer.headers.get("content-type"), "text/html; charset=utf-8");
    const policy = answer.headers.get("content-security-policy")!;
    assert.match(policy, /^default-src 'none'; .*require-trusted-types-for 'script'/);
    assert.doesNotMatch(policy, /unsafe/);
  }
  for (const address of ["/app.css", "/wall/x", "/build/dashboard/app.js"]) {
    assert.equal((await connection.fetch(address, {})).status, 404, address);
  }
  assert.equal((await serveInMemory(fakeAgent()).fetch("/", {})).status, 404);
});

Deno.test("dashboard files are cached if their URL has a digest, and revalidated otherwise", async () => {
  const connection = serveInMemory(fakeAgent(), { readPage });
  const first = await connection.fetch("/app.js", {});
  assert.equal(first.headers.get("cache-control"), "private, no-cache");
  await first.body?.cancel();
  const tag = first.headers.get("etag")!;
  const again = await connection.fetch("/app.js", { headers: { "if-none-match": `"x", ${tag}` } });
  assert.deepEqual([again.status, again.body], [304, null]);
  const digest = tag.slice(3, -1);
  for (
    const [version, isKept] of [[digest.slice(0, 16), true], ["0".repeat(16), false], ["", false]]
  ) {
    const named = await connection.fetch(`/app.js?v=${version}`, {});
    await named.body?.cancel();
    assert.equal(named.headers.get("cache-control")!.includes("immutable"), isKept);
  }
});
