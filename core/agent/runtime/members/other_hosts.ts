import { formatEndpoint, parseEndpoint } from "../../../base/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import { writtenAt } from "./heartbeat_words.ts";
import type { MembersContext } from "./members_context.ts";
import { isAway } from "./liveness.ts";

/** Another host's id, API endpoint and liveness. */
export interface OtherHost {
  readonly id: string;
  readonly api?: Endpoint;
  readonly liveness: "alive" | "suspect" | "dead" | "left";
}

/** Returns the other hosts that are registered in shared storage, sorted by id or in the order of `only`. */
export async function otherHosts(
  { store, host, membership }: MembersContext,
  only?: readonly string[],
): Promise<OtherHost[]> {
  const found: OtherHost[] = [];
  for (const id of only ?? await store.hosts()) {
    if (id === host) continue;
    const spec = await store.host(id).read();
    if (spec) found.push({ id, api: parseEndpoint(spec.api), liveness: membership.liveness(id) });
  }
  return found;
}

/** Returns the API endpoints of alive and suspect hosts, with this host first. */
export async function liveEndpoints(context: MembersContext): Promise<string[]> {
  const localApi = (await context.store.host(context.host).read())?.api;
  const others = (await otherHosts(context)).filter(({ liveness }) => !isAway(liveness));
  return [localApi, ...others.map(({ api }) => api && formatEndpoint(api))]
    .filter((api): api is string => !!api);
}

/** Returns the timestamp of each other live host's last heartbeat. */
export async function clocksOfOthers(
  { store, host, membership }: MembersContext,
): Promise<{ readonly id: string; readonly atMs: number }[]> {
  const found: { id: string; atMs: number }[] = [];
  for (const id of await store.hosts()) {
    if (id === host || membership.liveness(id) !== "alive") continue;
    const at = writtenAt(await store.heartbeat(id));
    if (at !== undefined) found.push({ id, atMs: Date.parse(at) });
  }
  return found;
}
