import type { ReconcileContext } from "./reconcile_context.ts";

/** Comes before a table of nftables in what a port owns; see the plugin "firewall". */
const tableMark = "rule:nftables:";

const commandMsMax = 5_000;

/**
 * Has the ports looked at whose tables of nftables are gone, as after `nft flush ruleset`: the kernel tells only who listens to it
 * all the time. Where no port has a table, nothing is asked.
 */
export async function tellLostTables(
  { bus, own, processes }: Pick<ReconcileContext, "bus" | "own" | "processes">,
): Promise<void> {
  const made = new Set<string>();
  for (const ref of await own.ledger.services()) {
    for (const owned of (await own.ledger.of(ref)).values()) {
      for (const each of owned) {
        if (each.startsWith(tableMark)) made.add(each.slice(tableMark.length));
      }
    }
  }
  if (made.size === 0) return;
  const argv = ["nft", "list", "tables"];
  const { exit, stdout } = await processes.run({ argv, timeoutMs: commandMsMax });
  if (exit !== 0) return;
  const there = new Set(stdout.split("\n").map((line) => line.trim().split(" ").at(-1)));
  for (const table of made) {
    // A name of systemd may have backslashes, which a table's cannot.
    if (!there.has(table)) bus.publish({ kind: "unit", unit: table.replaceAll("/", "\\") });
  }
}
