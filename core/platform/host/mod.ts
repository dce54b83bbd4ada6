/** Assembles the real implementations of all ports for an agent, and detects the host's facts and default address. */
export { type HostPlatform, type HostPlatformOptions, openHostPlatform } from "./host_platform.ts";
export { defaultAddress } from "./default_address.ts";
