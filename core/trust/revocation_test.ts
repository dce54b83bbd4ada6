import assert from "node:assert/strict";
import * as fc from "fast-check";
import { createAuthority } from "./authority.ts";
import { readCertificate } from "./certificate.ts";
import { createRequest } from "./certificate_request.ts";
import { identityOf } from "./identity.ts";
import { createKeyPair } from "./keys.ts";
import { createRing, formatRing, newerRing, parseRing, revokeIn } from "./key_ring.ts";
import {
  issueTimeMs,
  mergeRevocations,
  requireRoom,
  type Revocation,
  revokedProblem,
} from "./revocation.ts";

const random = {
  next: () => 0.5,
  bytes: (count: number) => crypto.getRandomValues(new Uint8Array(count)),
};
const nowMs = Date.parse("2026-03-01T12:00:00.700Z");

async function issued(name: string, atMs: number, role: "admin" | "reader" = "admin") {
  const authority = await createAuthority({ cluster: "c", nowMs });
  const request = await createRequest(await createKeyPair(), { role, name });
  return readCertificate(await authority.issue(request, { nowMs: atMs }));
}

function identity(facts: Awaited<ReturnType<typeof issued>>, revoked: readonly Revocation[]) {
  const shown = { ...facts, isAuthorized: true, organisation: facts.role! };
  return identityOf(shown, nowMs + 60_000, revoked);
}

Deno.test("identityOf() rejects certificates issued before a revocation, and accepts those issued after it", async () => {
  const revoked: Revocation[] = [{ role: "admin", name: "laptop", beforeMs: nowMs }];
  const before = identity(await issued("laptop", nowMs - 5_000), revoked);
  assert.deepEqual([before.role, before.refused?.code], ["none", "TRUST_CERTIFICATE_REVOKED"]);
  assert.equal(identity(await issued("desktop", nowMs - 5_000), revoked).role, "admin");
  const again = issueTimeMs("admin", "laptop", revoked, nowMs + 1);
  assert.equal(identity(await issued("laptop", again), revoked).role, "admin");
  assert.equal(issueTimeMs("host", "laptop", revoked, nowMs), nowMs);
});

Deno.test("an admin revocation also covers a read-only context with the same name", async () => {
  const revoked: Revocation[] = [{ role: "admin", name: "wall", beforeMs: nowMs }];
  const before = identity(await issued("wall", nowMs - 5_000, "reader"), revoked);
  assert.deepEqual([before.role, before.refused?.code], ["none", "TRUST_CERTIFICATE_REVOKED"]);
  const again = issueTimeMs("reader", "wall", revoked, nowMs + 1);
  assert.equal(identity(await issued("wall", again, "reader"), revoked).role, "reader");
});

Deno.test("revoking a host does not revoke a context with the same name", () => {
  const revoked: Revocation[] = [{ role: "host", name: "alpha", beforeMs: nowMs }];
  const shown = { name: "alpha", notBeforeMs: nowMs - 3_600_000 };
  assert.match(revokedProblem({ ...shown, role: "host" }, revoked)!.why!, /removed/);
  assert.equal(revokedProblem({ ...shown, role: "admin" }, revoked), undefined);
});

Deno.test("newerRing() keeps all revocations of both keyrings, in either argument order", async () => {
  const entry = fc.record({
    role: fc.constantFrom("host" as const, "admin" as const),
    name: fc.constantFrom("a", "b", "c"),
    beforeMs: fc.integer({ min: 1, max: 1_000 }),
  });
  const first = createRing(random);
  await fc.assert(fc.property(fc.array(entry), fc.array(entry), (one, other) => {
    const [a, b] = [one, other].map((all) =>
      all.reduce((ring, each) => revokeIn(ring, each), first)
    );
    const both = newerRing(a, b);
    assert.equal(formatRing(both), formatRing(newerRing(b, a)));
    assert.equal(
      JSON.stringify(both.revoked ?? []),
      JSON.stringify(mergeRevocations(one, other)),
    );
    assert.equal(formatRing(parseRing(formatRing(both))), formatRing(both));
  }));
});

Deno.test("a revocation is kept until its certificates have expired, and a full list refuses more contexts", () => {
  const many = (from, count) =>
    Array.from(
      { length: count },
      (_, at) => ({ role: "admin", name: `job-${from + at}`, beforeMs: from + at }),
    );
  const { revoked } = parseRing(formatRing(revokeIn(createRing(random), ...many(0, 4_000))));
  assert.equal(revoked[0].name, "job-0");
  assert.throws(() => requireRoom(revoked, many(4_000, 1), 0), /stays valid/);
  requireRoom(revoked, many(4_000, 1), 1);
  requireRoom(revoked, [{ role: "host", name: "alpha", beforeMs: 4_000 }], 0);
});
