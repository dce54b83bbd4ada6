import { type Problem, problem } from "../../../../base/mod.ts";

export interface AddressFacts {
  /** The address that the host has advertised so far. */
  readonly known: string;
  /** The user chose the address with `--address`. */
  readonly isGiven: boolean;
  /** The current addresses of all interfaces. */
  readonly local: readonly string[];
  /** The address of the default route's interface, or the loopback address if there is no default route. */
  readonly defaultRoute: string;
}

/** The address to listen on, with a warning if it has changed; or the reason to wait. */
export type AddressChoice =
  | { readonly address: string; readonly moved?: Problem }
  | { readonly waits: Problem };

/**
 * Chooses the address that this host advertises. A vanished address is replaced by the default route's address, because
 * DHCP may have changed it. The agent waits instead if the user chose the address, or if the network is not up yet (at
 * boot, IPv6 is often up before IPv4).
 */
export function chooseAdvertisedAddress(
  { known, isGiven, local, defaultRoute }: AddressFacts,
): AddressChoice {
  if (!isAddressMissing(known, local)) return { address: known };
  if (isGiven) {
    return {
      waits: problem("AGENT_ADDRESS_GONE", {
        what: `Cannot listen on ${known}: no interface of this host has that address`,
        why: `It was chosen with --address. The current addresses are: ${
          local.join(", ") || "none"
        }`,
        fix: "Bring the interface up; or write another address into agent.yaml",
      }),
    };
  }
  if (isLoopback(defaultRoute) || isIpv6(defaultRoute) !== isIpv6(known)) {
    return {
      waits: problem("AGENT_ADDRESS_GONE", {
        what: `Cannot listen on ${known}: no interface of this host has that address`,
        why:
          `There is no default route of IPv${isIpv6(known) ? 6 : 4} to take a new address from: ` +
          "the network is not up, or the route's interface has only a floating or link-local address",
        fix:
          "Start the network; the agent then continues automatically. To use another address, change it in agent.yaml",
      }),
    };
  }
  return {
    address: defaultRoute,
    moved: problem("AGENT_ADDRESS_GONE", {
      severity: "warning",
      what: `This host changed its address from ${known} to ${defaultRoute}`,
      why: "No interface has the previous address, so the address of the default route is used",
      fix:
        "Nothing to do. To prevent this, give the host a fixed address, or choose one: --address",
    }),
  };
}

export function isAddressMissing(address: string, local: readonly string[]): boolean {
  return isNumeric(address) && !isLoopback(address) && !local.includes(address);
}

/** A DNS name may resolve to any address, so only numeric addresses are checked. */
function isNumeric(address: string): boolean {
  return isIpv6(address) || /^\d+(\.\d+){3}$/.test(address);
}

function isIpv6(address: string): boolean {
  return address.includes(":");
}

function isLoopback(address: string): boolean {
  return address === "::1" || address.startsWith("127.") || address === "0.0.0.0" ||
    address === "::";
}
