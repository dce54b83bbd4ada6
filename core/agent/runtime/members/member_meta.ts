/** The metadata that each gossip member publishes, as JSON. Agents ignore unknown fields. */
import { formatEndpoint, parseEndpoint } from "../../../base/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import type { StateFacts } from "./membership.ts";

export interface MemberMeta {
  readonly version?: string;
  readonly boot?: string;
  readonly api?: Endpoint;
  readonly state?: StateFacts;
}

export function encodeMeta({ version, boot, api, state }: MemberMeta): Uint8Array {
  const json = { version, boot, api: api && formatEndpoint(api), state };
  return new TextEncoder().encode(JSON.stringify(json));
}

export function decodeMeta(bytes: Uint8Array): MemberMeta {
  try {
    const { api, boot, state, version } = JSON.parse(new TextDecoder().decode(bytes));
    const endpoint = typeof api === "string" ? parseEndpoint(api) : undefined;
    return {
      ...(endpoint && { api: endpoint }),
      ...(typeof version === "string" && { version }),
      ...(typeof boot === "string" && { boot }),
      ...(state && { state: stateFactsOf(state) }),
    };
  } catch {
    return {};
  }
}

function stateFactsOf(
  { serial, isOutdated, isLocal, lossesMax, unwrittenSince }: Record<string, unknown>,
): StateFacts {
  return {
    ...(Number.isSafeInteger(serial) && { serial: serial as number }),
    ...(isOutdated === true && { isOutdated }),
    ...(typeof isLocal === "boolean" && { isLocal }),
    ...(typeof lossesMax === "number" && { lossesMax }),
    ...(typeof unwrittenSince === "string" && { unwrittenSince }),
  };
}
