import type { ServiceRef } from "../../../base/mod.ts";
import { type Controller, onHeartbeat } from "../../runtime/controllers/controller.ts";
import type { EngineContext } from "../engine_context.ts";

/** Comes before a table of nftables in what a port owns; see the plugin "firewall". */
const tableMark = "rule:nftables:";

const commandMsMax = 5_000;

/**
 * Has the ports looked at whose tables of nftables are gone, as after `nft flush ruleset`: the kernel tells only who listens to it
 * all the time. Where no port has a table, nothing is asked.
 */
export async function tellLostTables(
  { bus, own, processes }: Pick<EngineContext, "bus" | "own" | "processes">,
): Promise<void> {
  const made = new Map<string, ServiceRef>();
  for (const ref of await own.ledger.services()) {
    for (const owned of (await own.ledger.of(ref)).values()) {
      for (const each of owned) {
        if (each.startsWith(tableMark)) made.set(each.slice(tableMark.length), ref);
      }
    }
  }
  if (made.size === 0) return;
  const argv = ["nft", "list", "tables"];
  const { exit, stdout } = await processes.run({ argv, timeoutMs: commandMsMax });
  if (exit !== 0) return;
  const there = new Set(stdout.split("\n").map((line) => line.trim().split(" ").at(-1)));
  for (const [table, ref] of made) if (!there.has(table)) bus.requestReconcile(ref, "firewall");
}

/** Checks the firewall rules every 20 s. */
export function firewallController(context: EngineContext): Controller {
  const beats = 10;
  return {
    name: "firewall",
    action: "check the firewall rules",
    triggers: [onHeartbeat(context.heartbeat, beats)],
    retryDelay: { beats },
    reconcile: () => tellLostTables(context),
  };
}
