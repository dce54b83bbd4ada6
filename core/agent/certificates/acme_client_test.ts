import assert from "node:assert/strict";
import type { HttpAnswer, HttpRequest } from "../../ports/mod.ts";
import type { AccountKey } from "../../trust/mod.ts";
import { AcmeClient } from "./acme_client.ts";

const urls = { newNonce: "https://acme.test/nonce", newAccount: "https://acme.test/account" };

/** Signs in at a server that rejects the first `rejections` nonces, and records each nonce that is sent. */
function signIn(rejections: number, nonces: string[]): Promise<void> {
  const request = ({ method, body }: HttpRequest): Promise<HttpAnswer> => {
    if (method === "POST") nonces.push(String(body));
    const isRejected = method === "POST" && nonces.length <= rejections;
    const error = { type: "urn:ietf:params:acme:error:badNonce", detail: "Bad nonce" };
    return Promise.resolve({
      status: isRejected ? 400 : 200,
      headers: { "replay-nonce": `nonce-${nonces.length}` },
      body: JSON.stringify(isRejected ? error : urls),
    });
  };
  const key = { sign: ({ nonce }: { nonce: string }) => Promise.resolve(nonce) };
  return new AcmeClient("https://acme.test/directory", {
    http: { request },
    clock: { sleep: () => Promise.resolve() },
    key: key as unknown as AccountKey,
    signal: new AbortController().signal,
  }).signIn({ agrees: true });
}

Deno.test("AcmeClient retries with the new nonce after badNonce", async () => {
  const nonces: string[] = [];
  await signIn(2, nonces);
  assert.deepEqual(nonces, ["nonce-0", "nonce-1", "nonce-2"]);
});

Deno.test("AcmeClient gives up after ten rejected nonces", async () => {
  const nonces: string[] = [];
  await assert.rejects(signIn(Infinity, nonces), /TRUST_ACME/);
  assert.equal(nonces.length, 10);
});
