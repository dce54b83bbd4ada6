import type { Route } from "../../ports/mod.ts";

/**
 * Returns the routes in the text of `/proc/net/route`, largest first. Omits default routes, including the two halves with
 * which a VPN overrides the default route.
 */
export function parseRoutes(table: string): Route[] {
  const routes = table.split("\n").slice(1).flatMap((line) => {
    const { 0: device, 1: destination, 7: mask } = line.split(/\s+/);
    if (mask === undefined) return [];
    // The kernel prints each address as a little-endian hexadecimal number.
    const address = destination.match(/../g)!.reverse().map((each) => parseInt(each, 16)).join(".");
    const length = parseInt(mask, 16).toString(2).replaceAll("0", "").length;
    return length < 8 ? [] : [{ address, length, device }];
  });
  return routes.sort((a, b) => a.length - b.length)
    .map(({ address, device, length }) => ({ destination: `${address}/${length}`, device }));
}
