import { deepEqual } from "node:assert/strict";
import { readCertificate } from "./certificate.ts";

/** Created with `openssl req -x509 -subj / -addext subjectAltName=critical,DNS:shop.example.org`. */
const nameless = `-----BEGIN CERTIFICATE-----
MIIBdDCCARugAwIBAgIUSIsyjbMEBazCKGoe2D6Zt6WrBeIwCgYIKoZIzj0EAwIw
ADAeFw0yNjEyMjUyMjU3NTBaFw0yNzAxMjQyMjU3NTBaMAAwWTATBgcqhkjOPQIB
BggqhkjOPQMBBwNCAARJB5LII4w8W9hR2mJj8ss6CVneKMeoiz6LFUGqYA43WQhK
FBx0jYSZR/0ozjHiKWo6juz30G6xPeUNOrnscnVDo3MwcTAdBgNVHQ4EFgQUEYF2
7U/lPY2kCg8khQj0w4g1DW4wHwYDVR0jBBgwFoAUEYF27U/lPY2kCg8khQj0w4g1
DW4wDwYDVR0TAQH/BAUwAwEB/zAeBgNVHREBAf8EFDASghBzaG9wLmV4YW1wbGUu
b3JnMAoGCCqGSM49BAMCA0cAMEQCIHVx79jHGB/txbcmWYn4r/U1AaUBYmV2LrhN
GN/FF6AFAiAyVkgdWAPlC6WvF1fr+groAjk112W/sQHgozqe+9FIVw==
-----END CERTIFICATE-----
`;

Deno.test("a certificate with an empty subject has alternative names but no role", () => {
  const { role, name, names } = readCertificate(nameless);
  deepEqual([role, name, names], [undefined, "", ["shop.example.org"]]);
});
