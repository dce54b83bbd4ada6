import { askNetfilter } from "./netlink.ts";

/** From `linux/netfilter/nf_tables.h`. */
const [getGeneration, generationId] = [0xa10, 1];

/** See `PacketPath.rulesGeneration`. */
export function rulesGeneration(): number | undefined {
  if (hasLegacyTables()) return undefined;
  const { entries } = askNetfilter({ type: getGeneration, family: 0, attributes: [] });
  return entries.at(0)?.get(generationId)?.reduce((sum, byte) => sum * 256 + byte, 0);
}

/** The tables of iptables-legacy have no generation. */
function hasLegacyTables(): boolean {
  try {
    return Deno.readTextFileSync("/proc/net/ip_tables_names") !== "";
  } catch (error) {
    return !(error instanceof Deno.errors.NotFound);
  }
}
