import type { Clock, Files, HostSettings, Route } from "../../ports/mod.ts";
import { defaultAddress } from "./default_address.ts";
import { parseRoutes } from "./routes.ts";
import { watchTimeZone } from "./time_zone.ts";

/** A router's table can have a million routes, so a table is cached for this long for each of its routes. */
const cacheMsPerRoute = 10;
/** A table of up to this many routes is read at every call. */
const uncachedRoutesMax = 1_000;

export async function openHostSettings(clock: Clock, files: Files): Promise<HostSettings> {
  let cached: { readonly routes: Route[]; readonly untilMs: number } | undefined;
  // The variable overrides the host's zone for this process.
  const changedTimeZone = Deno.env.has("TZ")
    ? () => Promise.resolve(undefined)
    : await watchTimeZone(files, "/etc/localtime");
  return {
    addresses: () => Deno.networkInterfaces().map(({ address }) => address),
    defaultAddress: (isUsable) => defaultAddress(files, isUsable),
    async routes() {
      if (cached && clock.monotonicMs() < cached.untilMs) return cached.routes;
      const routes = parseRoutes(await files.readText("/proc/net/route"));
      const untilMs = clock.monotonicMs() + routes.length * cacheMsPerRoute;
      cached = routes.length > uncachedRoutesMax ? { routes, untilMs } : undefined;
      return routes;
    },
    changedTimeZone,
  };
}
