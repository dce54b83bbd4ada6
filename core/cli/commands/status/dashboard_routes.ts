import { command } from "../../parser/command.ts";
import type { DashboardFlags } from "./dashboard.ts";
import { parseCount, rootFlag, textFlag } from "../../parser/flags.ts";

export const dashboardCommand = command<DashboardFlags, []>({
  brief: "Open the dashboard in a browser, until Ctrl-C",
  details:
    "The printed URL logs in one browser. Over SSH, from your machine: ssh -L 8321:127.0.0.1:8321 HOST " +
    "khutulun dashboard --port 8321. For a phone or a screen on a wall, use a read-only context with --listen " +
    "and --behind-proxy; each device gets its own URL. To run the dashboard as a service, deploy library/dashboard.",
  load: async () => (await import("./dashboard.ts")).openDashboard,
  parameters: {
    flags: {
      root: rootFlag,
      port: {
        kind: "parsed",
        parse: parsePort,
        optional: true,
        placeholder: "PORT",
        brief: "Use this port of 127.0.0.1 (default: a free port of an unused loopback address)",
      },
      open: {
        kind: "boolean",
        default: true,
        brief: "Open the browser of this desktop",
      },
      listen: textFlag(
        "ADDRESS",
        "Listen at this address of the host, for a TLS proxy (default port: 8321)",
      ),
      behindProxy: {
        kind: "parsed",
        parse: parseProxy,
        optional: true,
        placeholder: "URL",
        brief: "Address at which browsers reach the TLS proxy, as https://wall.example.org",
      },
      passwordFile: textFlag(
        "FILE",
        "Behind a proxy, let browsers sign in with the password in this file instead of a URL",
      ),
    },
  },
});

function parsePort(text: string): number {
  const port = parseCount(text);
  if (port >= 1 && port <= 65_535) return port;
  throw new SyntaxError(`"${text}" is not a port: use a number from 1 to 65535`);
}

/**
 * Parses the proxy's URL. It must have no path, because the pages use absolute URLs, and must be HTTPS to protect the
 * cookie.
 */
function parseProxy(text: string): string {
  const url = URL.parse(text);
  const isWhole = url?.protocol === "https:" && url.pathname === "/" && !url.search && !url.hash;
  if (isWhole) return url.origin;
  throw new SyntaxError(`"${text}" is not an address of the form https://NAME`);
}
