import type { ServiceRef } from "./api/types.ts";

/** The parsed URL. All selection state is in the URL, so that a view can be shared and survives a reload. */
export interface Route {
  readonly page: "home" | "wall" | "service" | "host" | "unknown";
  readonly path: string;
  readonly ref?: ServiceRef;
  readonly host?: string;
  readonly query: URLSearchParams;
}

type Query = Readonly<Record<string, string | undefined>>;

export function parseRoute(address: string): Route {
  const { pathname: path, searchParams: query } = new URL(address, "http://page");
  const [page = "", ...names] = path.split("/").slice(1).map(decode);
  const [first, second, ...more] = names;
  if (page === "" && !first) return { page: "home", path, query };
  if (page === "wall" && !first) return { page: "wall", path, query };
  if (page === "host" && first && !second) return { page: "host", path, host: first, query };
  if (page === "service" && first && second && more.length === 0) {
    return { page: "service", path, ref: { namespace: first, service: second }, query };
  }
  return { page: "unknown", path, query };
}

export function serviceUrl({ namespace, service }: ServiceRef, query: Query = {}): string {
  const path = [namespace, service].map(encodeURIComponent).join("/");
  return withQuery(`/service/${path}`, new URLSearchParams(), query);
}

export function hostUrl(host: string, query: Query = {}): string {
  return withQuery(`/host/${encodeURIComponent(host)}`, new URLSearchParams(), query);
}

/** Returns a URL with updated query parameters. A value of `undefined` removes the parameter. */
export function withQuery(path: string, query: URLSearchParams, changes: Query): string {
  const changed = new URLSearchParams(query);
  for (const [name, value] of Object.entries(changes)) {
    if (value === undefined) changed.delete(name);
    else changed.set(name, value);
  }
  return changed.size > 0 ? `${path}?${changed}` : path;
}

/** Decodes a path segment. A malformed segment is returned unchanged, and leads to the "not found" page. */
function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
