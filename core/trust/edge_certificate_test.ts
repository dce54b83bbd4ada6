import { deepEqual, equal, ok } from "node:assert/strict";
import { createAuthority } from "./authority.ts";
import { readCertificate } from "./certificate.ts";
import { createRevocationList, issueForEdge } from "./edge_certificate.ts";
import { createKeyPair } from "./keys.ts";
import { x509 } from "./_x509.ts";

const nowMs = Date.UTC(2026, 0, 1);
const dayMs = 86_400_000;

const source = {
  name: "web-0",
  service: "shop",
  names: ["web.shop.home.khutulun.internal", "10.0.0.3", "fd00::3"],
  side: "source",
  serial: "4badc0de",
  nowMs,
  lifeMs: 90 * dayMs,
} as const;

Deno.test("a connection certificate contains the instance's name, its addresses and the extended key usages of its side", async () => {
  const authority = await createAuthority({ cluster: "db.shop", nowMs });
  const { publicKey } = await createKeyPair();
  const x = await x509();
  const { clientAuth, serverAuth } = x.ExtendedKeyUsage;
  const expected = { source: [clientAuth], target: [serverAuth], peer: [clientAuth, serverAuth] };
  for (const side of ["source", "target", "peer"] as const) {
    const pem = await issueForEdge(authority, publicKey, { ...source, side });
    const facts = await authority.verify(pem, nowMs);
    equal(facts.name, "web-0");
    equal(facts.role, undefined, "it lets nobody into the cluster");
    equal(facts.serial, "4badc0de");
    deepEqual(facts.names, ["web.shop.home.khutulun.internal", "10.0.0.3", "fd00::3"]);
    equal(facts.notAfterMs, nowMs + 90 * dayMs);
    const [usage] = new x.X509Certificate(pem).getExtensions(x.ExtendedKeyUsageExtension);
    deepEqual(usage.usages, expected[side]);
  }
});

Deno.test("long subject names are truncated to the X.509 limit of 64 characters", async () => {
  const authority = await createAuthority({ cluster: "db.shop", nowMs });
  const { publicKey } = await createKeyPair();
  const pem = await issueForEdge(authority, publicKey, { ...source, name: "w".repeat(100) });
  equal(readCertificate(pem).name.length, 64);
});

Deno.test("a certificate revocation list is signed by the CA, and is valid until the CA expires", async () => {
  const authority = await createAuthority({ cluster: "db.shop", nowMs });
  const x = await x509();
  const list = new x.X509Crl(await createRevocationList(authority, ["4badc0de"]));
  const issuer = new x.X509Certificate(authority.certificate);
  ok(await list.verify({ publicKey: issuer.publicKey }));
  equal(list.nextUpdate?.getTime(), authority.facts.notAfterMs);
  equal(list.findRevoked("4badc0de")?.serialNumber, "4badc0de");
  equal(list.findRevoked("4badc0df"), null);
  const empty = new x.X509Crl(await createRevocationList(authority, []));
  equal(empty.entries.length, 0);
});
