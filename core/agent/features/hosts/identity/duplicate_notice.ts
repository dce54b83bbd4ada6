/** A copy must not write to shared storage, so it reports itself to its original through the peer API. */
import { parseEndpoint, ProblemError } from "../../../../base/mod.ts";
import type { HostSpec } from "../../../../store/mod.ts";
import type { HostRecords, IdentityContext } from "./identity_context.ts";

/** The interval at which a copy repeats its notice. */
export const noticeIntervalMs = 15_000;

/** The number of other hosts that are tried as relays. */
const relaysMax = 3;

/** Sends the notice to the address in the host's document. Returns whether an agent has accepted it as that host. */
export function notifyOriginal(context: IdentityContext, document: HostSpec): Promise<boolean> {
  return send(context, document, false);
}

/** Reports this copy. Another host relays the notice if the original is unreachable, as with a copied address. */
export async function reportDuplicate(context: IdentityContext, store: HostRecords): Promise<void> {
  const others = (await store.hosts()).filter((id) => id !== context.host).slice(0, relaysMax);
  for (const id of [context.host, ...others]) {
    const document = await store.host(id).read();
    if (document && await send(context, document, id !== context.host)) return;
  }
}

async function send(
  { host, options, ports }: IdentityContext,
  receiver: HostSpec,
  relay: boolean,
): Promise<boolean> {
  const [api, address] = [parseEndpoint(receiver.api), options.listen.api.host];
  if (api === undefined || receiver.address === address) return false;
  try {
    const notice = { ask: "duplicate", host, name: options.hostName, address, relay } as const;
    await ports.peers.of({ id: receiver.id, api }).upkeep(notice);
    return true;
  } catch (error) {
    if (error instanceof ProblemError) return false;
    throw error;
  }
}
