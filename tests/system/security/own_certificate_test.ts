/** The checks of a site's own certificate, with certificates from OpenSSL. */
import { deepEqual, equal, match, throws } from "node:assert/strict";
import { checkValue } from "../../../core/agent/features/security/site_secrets/secret_checks.ts";
import { parseOwnCertificate } from "../../../core/trust/mod.ts";
import { LocalFront, selfSigned } from "../../support/front/local_front.ts";

const split = (text) => text.split(/(?=-----BEGIN CERTIFICATE)/);

Deno.test("HAProxy loads each accepted certificate, whatever its order and line ends were", async () => {
  const [, issuer] = split(await selfSigned(["issuer"]));
  const files = {};
  for (
    const kind of [
      "rsa:2048",
      ...[256, 384, 521].map((it) => `ec -pkeyopt ec_paramgen_curve:P-${it}`),
    ]
  ) {
    const text = `\ufeffBag Attributes\n${issuer}${await selfSigned(["*.a.test"], kind)}`
      .replaceAll("\n", "\r\n");
    const { certificate, issuers, key, why } = parseOwnCertificate(text, "b.a.test");
    deepEqual([why, issuers], [undefined, issuer], kind);
    files[`${kind.slice(-3)}.pem`] = certificate + issuers + key;
  }
  const sites = Object.keys(files).map((it) => ({
    name: `${it.slice(0, 3)}.a.test`,
    to: [],
    settings: { certificate: it.slice(0, 3) },
  }));
  await using front = await LocalFront.start(sites, {}, files);
  equal(front.read("errors").includes("rejects"), false);
});

Deno.test("an unusable certificate is refused with its cause", async () => {
  const [[key, certificate], [otherKey]] = [
    split(await selfSigned(["a.test"])),
    split(await selfSigned(["a.test"])),
  ];
  const cases = [
    [key, /no PEM certificate/],
    [certificate, /0 unencrypted private keys/],
    [certificate + otherKey, /belongs to none/],
    [certificate.replace(/\n.{64}/, "") + key, /damaged/],
    [await selfSigned(["*.a.test"]), /valid for \*.a.test/],
    [await selfSigned(["a.test"], "rsa:1024"), /weak/],
    [await selfSigned(["a.test"], "ed25519"), /unsupported/],
  ];
  for (const [text, why] of cases) match(parseOwnCertificate(text, "a.test").why, why);
  const use = { kind: "certificate", secret: "tls", site: { name: "a.test", path: "/" } };
  const checkIn = (days) =>
    checkValue(use, new TextEncoder().encode(key + certificate), Date.now() + days * 86_400_000);
  checkIn(0);
  for (const days of [-1, 91]) {
    throws(() => checkIn(days), ({ problem }) => /valid only from/.test(problem.why));
  }
});
