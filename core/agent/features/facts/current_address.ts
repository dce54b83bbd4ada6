import type { Files, HostSettings } from "../../../ports/mod.ts";
import type { AgentOptions } from "../../runtime/context/agent_ports.ts";
import {
  type AddressChoice,
  chooseAdvertisedAddress,
} from "../hosts/enrollment/advertised_address.ts";
import { readFloatingAddresses } from "./floating_addresses.ts";

/** Chooses the host's address from its current interfaces. A starting agent and a running agent must agree on the result. */
export async function findCurrentAddress(
  { files, settings }: { readonly files: Files; readonly settings: HostSettings },
  { paths }: Pick<AgentOptions, "paths">,
  configured: { readonly address: string; readonly isAddressGiven?: boolean },
): Promise<AddressChoice> {
  const floating = await readFloatingAddresses(files, paths);
  // A DHCP client assigns a link-local address while it has no lease.
  const isUsable = (address: string): boolean =>
    !floating.includes(address) && !address.startsWith("169.254.");
  return chooseAdvertisedAddress({
    known: configured.address,
    isGiven: configured.isAddressGiven ?? false,
    local: settings.addresses(),
    defaultRoute: await settings.defaultAddress(isUsable),
  });
}
