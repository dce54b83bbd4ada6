/** The administrator's settings for the NFS guard of one host. */
import { isSubnet, toProblem } from "../../../../base/mod.ts";
import { parseData } from "../../../../yaml/mod.ts";

export interface GuardSettings {
  readonly isEnabled: boolean;
  /** The users whose processes may connect to the server. */
  readonly allowedUids: readonly number[];
  /** The addresses and subnets whose forwarded traffic may reach the server. */
  readonly allowedSources: readonly string[];
  /** Addresses of the server that neither the mount nor DNS reveals. */
  readonly serverAddresses: readonly string[];
}

export const defaultSettings: GuardSettings = {
  isEnabled: true,
  allowedUids: [],
  allowedSources: [],
  serverAddresses: [],
};

export const uidMax = 2 ** 32 - 2;

const keys = ["enabled", "allow_uids", "allow_from", "server_addresses"];

/** Parses the settings file. Returns the reason if the file is invalid. */
export function parseSettings(text: string): GuardSettings | string {
  let data;
  try {
    data = parseData(text) ?? {};
  } catch (error) {
    return toProblem(error, "parse the file").what;
  }
  if (typeof data !== "object" || Array.isArray(data)) return "The file must contain a map";
  const map = data as Readonly<Record<string, unknown>>;
  const unknown = Object.keys(map).find((key) => !keys.includes(key));
  if (unknown !== undefined) return `"${unknown}" is not one of ${keys.join(", ")}`;
  const { enabled = true, allow_uids = [], allow_from = [], server_addresses = [] } = map;
  if (typeof enabled !== "boolean") return '"enabled" must be true or false';
  if (!isListOf(allow_uids, isUid)) return '"allow_uids" must be a list of numeric user ids';
  if (!isListOf(allow_from, isSubnet)) {
    return '"allow_from" must be a list of IP addresses or subnets';
  }
  if (!isListOf(server_addresses, isSubnet)) {
    return '"server_addresses" must be a list of IP addresses or subnets';
  }
  return {
    isEnabled: enabled,
    allowedUids: allow_uids,
    allowedSources: allow_from,
    serverAddresses: server_addresses,
  };
}

function isUid(value: unknown): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= uidMax;
}

function isListOf<T>(value: unknown, isItem: (item: unknown) => item is T): value is T[] {
  return Array.isArray(value) && value.every(isItem);
}
