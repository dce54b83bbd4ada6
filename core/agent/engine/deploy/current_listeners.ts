/** A host records its listening sockets once a minute, so a recorded listener may have closed since. */
import type { HostInventory, PlacementNeeds } from "../../../plan/mod.ts";
import { askHosts } from "../../runtime/members/ask_hosts.ts";
import type { EngineContext } from "../engine_context.ts";

const responseTimeoutMs = 3_000;

/** Asks each host whose recorded listeners block a required port for its current listeners. Without an answer, the record applies. */
export async function withCurrentListeners(
  context: EngineContext,
  hosts: readonly HostInventory[],
  needs: Iterable<PlacementNeeds>,
): Promise<readonly HostInventory[]> {
  const required = new Set(
    [...needs].flatMap(({ claims }) => claims)
      .flatMap(({ kind, want }) => "key" in want ? `${kind}/${want.key}` : []),
  );
  const blocked = hosts.filter(({ id, listeners }) =>
    id !== context.host && listeners.some(({ key }) => required.has(key))
  );
  if (blocked.length === 0) return hosts;
  const answers = await askHosts(context, blocked.map(({ id }) => id), {
    timeoutMs: responseTimeoutMs,
    local: () => Promise.resolve(undefined),
    remote: async (peer) => (await peer.upkeep({ ask: "listeners" })).listeners,
  });
  return hosts.map((host) => {
    const listeners = answers.get(host.id)?.value;
    return listeners ? { ...host, listeners } : host;
  });
}
