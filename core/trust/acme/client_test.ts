import assert from "node:assert/strict";
import type { HttpAnswer, HttpRequest } from "../../ports/mod.ts";
import type { AccountKey } from "../acme_keys.ts";
import { AcmeClient, type Prover } from "./client.ts";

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
    clock: { sleep: () => Promise.resolve(), nowMs: () => 0 },
    signal: new AbortController().signal,
  }).signIn({ key: key as unknown as AccountKey, agrees: true });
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

/** Returns a signed-in client whose requests for "/order" get the scripted responses. The last response repeats. */
async function clientWith(...responses: HttpAnswer[]) {
  const [posted, slept]: [string[], number[]] = [[], []];
  const request = ({ method, url }: HttpRequest): Promise<HttpAnswer> => {
    const { pathname } = new URL(url);
    if (method === "POST") posted.push(pathname);
    const scripted = () => responses.length > 1 ? responses.shift()! : responses[0];
    const body = pathname === "/certificate" ? "PEM" : JSON.stringify(urls);
    return Promise.resolve(pathname === "/order" ? scripted() : { status: 200, body });
  };
  const client = new AcmeClient("https://acme.test/directory", {
    http: { request },
    clock: { sleep: (ms) => Promise.resolve(void slept.push(ms)), nowMs: () => 0 },
    signal: new AbortController().signal,
  });
  const key = { sign: () => Promise.resolve("") } as unknown as AccountKey;
  await client.signIn({ key, agrees: true });
  const complete = () =>
    client.completeOrder(orderUrl, { names: [], key: "", prover: {} as Prover });
  return { client, complete, posted, slept };
}

const orderUrl = "https://acme.test/order";

function order(status: string, retryAfter?: string): HttpAnswer {
  const body = JSON.stringify({ status, certificate: "https://acme.test/certificate" });
  return { status: 200, body, headers: { "retry-after": retryAfter } };
}

Deno.test("AcmeClient polls a finalized order at the server's interval, without finalizing it again", async () => {
  const processing = order("processing", "100");
  const { complete, posted, slept } = await clientWith(
    processing,
    processing,
    processing,
    order("valid"),
  );
  assert.equal(await complete(), "PEM");
  assert.deepEqual(slept, [100_000, 100_000]);
  assert.deepEqual([...new Set(posted)], ["/account", "/order", "/certificate"]);
});

Deno.test("AcmeClient reports Retry-After in seconds or as a date", async () => {
  const busy = (status: number, value: string) => ({
    status,
    body: "",
    headers: { "retry-after": value },
  });
  const hour = new Date(3_600_000).toUTCString();
  for (const response of [busy(429, "3600"), busy(503, hour), order("processing", "3600")]) {
    await assert.rejects((await clientWith(response)).complete(), { retryAfterMs: 3_600_000 });
  }
});

Deno.test("AcmeClient abandons only an order that is invalid or gone", async () => {
  const canResume = async (response: HttpAnswer) =>
    (await clientWith(response)).client.canResume(orderUrl);
  assert.equal(await canResume(order("processing")), true);
  assert.equal(await canResume(order("invalid")), false);
  assert.equal(await canResume({ status: 404, body: "" }), false);
  await assert.rejects(canResume({ status: 503, body: "" }), /TRUST_ACME/);
});
