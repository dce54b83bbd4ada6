/** Limits the size of a host's record, because a router can have very many routes. */
const routesMax = 256;

/**
 * Returns the IPv4 destinations in the text of `/proc/net/route`, such as `10.0.0.0/24`, largest first. Omits default
 * routes, including the two halves with which a VPN overrides the default route.
 */
export function parseRoutes(table: string): string[] {
  const routes = table.split("\n").slice(1).flatMap((line) => {
    const { 1: destination, 7: mask } = line.split(/\s+/);
    if (mask === undefined) return [];
    // The kernel prints each address as a little-endian hexadecimal number.
    const address = destination.match(/../g)!.reverse().map((each) => parseInt(each, 16)).join(".");
    const length = parseInt(mask, 16).toString(2).replaceAll("0", "").length;
    return length < 8 ? [] : [{ address, length }];
  });
  const sorted = routes.sort((a, b) => a.length - b.length);
  return [...new Set(sorted.map(({ address, length }) => `${address}/${length}`))]
    .slice(0, routesMax);
}
