/** Wiring for `khutulun dashboard`: a local HTTP server that forwards browser requests to the agent. */
import { BrowserProxy, loopbackSite, PasswordSignIn, proxiedSite } from "../api/browser/mod.ts";
import type { Connection } from "../api/mod.ts";
import { formatEndpoint } from "../base/mod.ts";
import type { DashboardOptions, DashboardServer } from "../cli/mod.ts";
import { serveBrowsers } from "../platform/http/mod.ts";

/** The length of a login token, which makes the token unguessable. */
const tokenBytes = 16;

/** Serves the agent behind `connection` to browsers that have signed in. */
export function serveDashboard(
  connection: Connection,
  { at, proxy, onEntered, login }: DashboardOptions,
): DashboardServer {
  const server = serveBrowsers(
    at ?? { host: randomLoopbackAddress(), port: 0 },
    (request) => door.fetch(request),
  );
  const place = formatEndpoint(server.local);
  const site = proxy === undefined ? loopbackSite(`http://${place}`) : proxiedSite(proxy, place);
  const newWord = () => crypto.getRandomValues(new Uint8Array(tokenBytes)).toHex();
  const passwords = login && new PasswordSignIn(login);
  const door = new BrowserProxy({ connection, site, newWord, onEntered, passwords });
  return { local: server.local, invite: () => door.invite(), close: () => server.close() };
}

/**
 * Returns a random loopback address, because browsers share cookies between all ports of an address. It avoids
 * 127.0.x.x, where other servers listen.
 */
function randomLoopbackAddress(): string {
  // macOS has no other loopback address.
  if (Deno.build.os !== "linux") return "127.0.0.1";
  const [a, b, c] = crypto.getRandomValues(new Uint8Array(3));
  return `127.${1 + a % 254}.${b}.${1 + c % 254}`;
}
