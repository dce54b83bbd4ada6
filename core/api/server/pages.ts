/** Reads a dashboard file. Returns `undefined` if the build has no dashboard. */
export type ReadPage = (name: string) => Promise<Uint8Array<ArrayBuffer> | undefined>;

/** Dashboard routes and their files. The dashboard is a single-page application. */
export const pages: Readonly<Record<string, string>> = {
  "/": "index.html",
  "/wall": "index.html",
  "/service/*": "index.html",
  "/host/*": "index.html",
  "/app.js": "app.js",
  "/app.css": "app.css",
  "/mark.svg": "mark.svg",
};

const types: Readonly<Record<string, string>> = {
  html: "text/html; charset=utf-8",
  js: "text/javascript; charset=utf-8",
  css: "text/css; charset=utf-8",
  svg: "image/svg+xml",
};

/** The Content Security Policy prevents script injection even if the dashboard has an escaping bug. */
const policy = [
  "default-src 'none'",
  ...["script-src", "style-src", "img-src", "connect-src"].map((each) => `${each} 'self'`),
  ...["base-uri", "form-action", "frame-ancestors"].map((each) => `${each} 'none'`),
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join("; ");

const yearSeconds = 365 * 24 * 60 * 60;

/**
 * Serves a dashboard file. A URL with the file's digest (`?v=`) is cached for a year. Other URLs are revalidated by
 * ETag.
 */
export async function pageResponse(
  request: Request,
  name: string,
  bytes: Uint8Array<ArrayBuffer>,
): Promise<Response> {
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)).toHex();
  const version = new URL(request.url).searchParams.get("v");
  const isNamed = version !== null && version.length >= 16 && digest.startsWith(version);
  // A weak ETag, because the file may be sent compressed.
  const tag = `W/"${digest}"`;
  const headers = {
    "content-type": types[name.slice(name.lastIndexOf(".") + 1)],
    "content-security-policy": policy,
    "cross-origin-opener-policy": "same-origin",
    "referrer-policy": "same-origin", // with `no-referrer`, some browsers also omit `Origin`
    "x-content-type-options": "nosniff",
    "cache-control": isNamed ? `private, max-age=${yearSeconds}, immutable` : "private, no-cache",
    etag: tag,
  };
  const isKnown = request.headers.get("if-none-match")?.split(",").some((each) =>
    each.trim() === tag
  );
  return isKnown ? new Response(null, { status: 304, headers }) : new Response(bytes, { headers });
}
