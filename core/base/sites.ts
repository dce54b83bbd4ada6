/** The syntax of sites. Names and paths end up in the configuration files of proxies, so the syntax is strict. */
import { compareStrings } from "./json.ts";
import { isDnsLabel } from "./names.ts";

/** A host name and a path prefix, under which a front serves a port. */
export interface Site {
  /** A lower-case DNS name. The first label may be `*`, which matches any one label. */
  readonly name: string;
  /** `/`, or a path without a trailing slash, such as `/api`. */
  readonly path: string;
}

/** The reason why a text is not a site. */
export interface InvalidSite {
  readonly why: string;
  readonly fix: string;
}

/** The limit of DNS (RFC 1035, section 2.3.4). */
export const siteNameCharactersMax = 253;
export const sitePathCharactersMax = 200;

const example = "shop.example.org or example.org/api";

/** Parses `shop.example.org` or `example.org/api`. A trailing slash is dropped. */
export function parseSite(text: string): Site | InvalidSite {
  const [, scheme, name, port, path] = /^([A-Za-z]+:\/\/)?([^/]*?)(:\d+)?(\/.*)?$/s.exec(text)!;
  const site = { name, path: path?.replace(/(?<=[^/])\/$/, "") ?? "/" };
  const invalid = checkName(site.name) ?? checkPath(site.path);
  if (invalid) return invalid;
  const fix = `Write "${formatSite(site)}"`;
  if (scheme) return { why: "A site has no scheme: the front serves it over HTTPS", fix };
  if (port) return { why: "A site has no port number: the front determines the port", fix };
  return site;
}

/** The inverse of `parseSite`. */
export function formatSite({ name, path }: Site): string {
  return path === "/" ? name : `${name}${path}`;
}

export function siteUrl(site: Site): string {
  return `https://${formatSite(site)}`;
}

/** Returns the wildcard name that matches a name. */
export function wildcardOf(name: string): string {
  return name.replace(/^[^.]*/, "*");
}

export function isWildcard(name: string): boolean {
  return name.startsWith("*.");
}

/** Orders sites by name, then by longest path first, so that the first match of a request is the most specific. */
export function compareSites(a: Site, b: Site): number {
  return compareStrings(a.name, b.name) || b.path.length - a.path.length ||
    compareStrings(a.path, b.path);
}

function checkName(name: string): InvalidSite | undefined {
  if (name.includes("*")) {
    const isValid = /^\*\..+\./.test(name) && isDnsName(name.replace("*", "a"));
    return isValid ? undefined : {
      why: 'A wildcard name is "*." followed by a lower-case DNS name with at least two labels',
      fix: "Use a name such as *.example.org",
    };
  }
  if (/[^\p{ASCII}]/u.test(name)) {
    const ascii = URL.parse(`https://${name}`)?.hostname ?? "";
    return {
      why: "An international name must be written in punycode",
      fix: isDnsName(ascii) ? `Write the name as "${ascii}"` : "Use the form that starts with xn--",
    };
  }
  if (isDnsName(name)) return undefined;
  if (isDnsName(name.toLowerCase())) {
    return {
      why: "The name has capital letters",
      fix: `Write the name as "${name.toLowerCase()}"`,
    };
  }
  return {
    why: name.length > siteNameCharactersMax
      ? `The name is longer than ${siteNameCharactersMax} characters`
      : "The name is not a DNS name",
    fix: `Use a name with an optional path, such as ${example}`,
  };
}

/** The last label must start with a letter, which excludes IP addresses. */
function isDnsName(name: string): boolean {
  const labels = name.split(".");
  return name.length <= siteNameCharactersMax && labels.every(isDnsLabel) &&
    /^[a-z]/.test(labels.at(-1)!);
}

function checkPath(path: string): InvalidSite | undefined {
  if (path.length > sitePathCharactersMax) {
    return {
      why: `The path is longer than ${sitePathCharactersMax} characters`,
      fix: "Use a shorter path",
    };
  }
  if (!/^[A-Za-z0-9._~/-]+$/.test(path)) {
    return {
      why: 'A path may contain only ASCII letters, digits, "-", "_", "." and "~"',
      fix: "Use a plain prefix such as /api, which also matches every path below it",
    };
  }
  if (/\/\/|\.\.|\/\.(\/|$)/.test(path)) {
    return {
      why: 'A path must not contain "//", ".." or the segment "."',
      fix: "Use a plain prefix such as /api",
    };
  }
}
