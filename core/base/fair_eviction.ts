/**
 * Fair eviction for a full pool of connection slots: returns the oldest slot of the network that holds the most slots.
 * Returns `undefined` if the newcomer's network would then hold at least as many; the newcomer must wait.
 *
 * This prevents a client from locking others out by holding all slots. `held` lists each slot with its holder's
 * address, oldest first.
 */
export function slotToEvict<Slot>(
  held: Iterable<readonly [place: Slot, address: string]>,
  newcomer: string,
): Slot | undefined {
  const slotsByNetwork = new Map<string, Slot[]>();
  for (const [place, address] of held) {
    const network = networkOf(address);
    slotsByNetwork.set(network, [...slotsByNetwork.get(network) ?? [], place]);
  }
  let most: readonly Slot[] = [];
  for (const each of slotsByNetwork.values()) if (each.length > most.length) most = each;
  const own = slotsByNetwork.get(networkOf(newcomer))?.length ?? 0;
  return most.length > own + 1 ? most[0] : undefined;
}

/** Returns the address range that counts as one client: a single IPv4 address, or an IPv6 /64 prefix. */
function networkOf(address: string): string {
  const mapped = /^::ffff:([\d.]+)$/i.exec(address)?.[1];
  if (mapped !== undefined) return mapped;
  if (!address.includes(":")) return address;
  const [head, tail = []] = address.split("::").map((part) => part.split(":").filter(Boolean));
  const zeros = address.includes("::") ? Math.max(0, 8 - head.length - tail.length) : 0;
  return [...head, ...Array(zeros).fill("0"), ...tail].slice(0, 4).join(":");
}
