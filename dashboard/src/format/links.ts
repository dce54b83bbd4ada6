/**
 * Returns the URL if `text` is an HTTP or HTTPS URL, and `undefined` otherwise. Schemes such as `javascript:` must not
 * become links.
 */
export function linkOf(text: unknown): string | undefined {
  if (typeof text !== "string" || !URL.canParse(text)) return undefined;
  const { protocol, href } = new URL(text);
  return protocol === "http:" || protocol === "https:" ? href : undefined;
}

/** Shortens a URL for display: `http://10.0.7.11:22960/` becomes `10.0.7.11:22960`. */
export function linkText(href: string): string {
  const { protocol, host, pathname, search, hash } = new URL(href);
  const path = `${pathname}${search}${hash}`;
  return `${protocol === "http:" ? "" : "https://"}${host}${path === "/" ? "" : path}`;
}
