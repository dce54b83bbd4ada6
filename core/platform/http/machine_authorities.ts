/** The CA bundles that the runtime reads on the common distributions. */
const bundlePaths = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

/**
 * Makes TLS clients trust the machine's certificate authorities, in addition to Mozilla's list. Call this before the
 * first connection, at which the runtime reads `DENO_TLS_CA_STORE`.
 *
 * If the machine's store is unreadable, only Mozilla's list is used. Otherwise every TLS connection would fail.
 */
export function trustMachineAuthorities(): void {
  if (Deno.env.get("DENO_TLS_CA_STORE")) return;
  const given = Deno.env.get("SSL_CERT_FILE");
  const isUsable = given
    ? inspect(given) === "readable"
    : bundlePaths.every((path) => inspect(path) !== "unreadable");
  if (isUsable) Deno.env.set("DENO_TLS_CA_STORE", "mozilla,system");
}

function inspect(path: string): "readable" | "missing" | "unreadable" {
  try {
    if (!Deno.statSync(path).isFile) return "unreadable";
    Deno.openSync(path).close();
    return "readable";
  } catch (error) {
    return error instanceof Deno.errors.NotFound ? "missing" : "unreadable";
  }
}
