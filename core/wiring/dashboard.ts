/** What `main.ts` joins so that browsers reach an agent through a command. It is loaded where one does. */
import { BrowserDoor, loopbackSite, proxiedSite } from "../api/browser/mod.ts";
import type { Connection } from "../api/mod.ts";
import { formatEndpoint } from "../base/mod.ts";
import type { DashboardOptions, DashboardServer } from "../cli/mod.ts";
import { serveBrowsers } from "../platform/http/mod.ts";

/** Nobody guesses a word of so many random bytes. */
const wordBytes = 16;

/** Serves the agent behind `connection` to browsers that were invited. */
export function serveDashboard(
  connection: Connection,
  { at, proxy, onEntered }: DashboardOptions,
): DashboardServer {
  const server = serveBrowsers(
    at ?? { host: ownLoopbackAddress(), port: 0 },
    (request) => door.fetch(request),
  );
  const place = formatEndpoint(server.local);
  const site = proxy === undefined ? loopbackSite(`http://${place}`) : proxiedSite(proxy, place);
  const newWord = () => crypto.getRandomValues(new Uint8Array(wordBytes)).toHex();
  const door = new BrowserDoor({ connection, site, newWord, onEntered });
  return { local: server.local, invite: () => door.invite(), close: () => server.close() };
}

/**
 * Returns an address of this machine that no other server uses: browsers give the cookies of an address to all its ports. All of
 * 127.0.0.0/8 is this machine; its beginning is where others are.
 */
function ownLoopbackAddress(): string {
  const [a, b, c] = crypto.getRandomValues(new Uint8Array(3));
  return `127.${1 + a % 254}.${b}.${1 + c % 254}`;
}
