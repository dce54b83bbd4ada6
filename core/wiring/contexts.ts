/**
 * Wiring for contexts, which give access to remote clusters. `main.ts` loads it only if a context is used or created.
 */
import { formatDurationMs, formatGrantOptions, type Grant, suggest } from "../base/mod.ts";
import type { Connection } from "../api/mod.ts";
import { type Context, parseContext } from "../cli/mod.ts";
import {
  createKeyPair,
  createRequest,
  exportKey,
  readCertificate,
  renewalOf,
} from "../trust/mod.ts";
import { connectContext } from "./tls.ts";

/** Connects to a context's cluster. Calls `warn` if the context's certificate expires soon. */
export function openContext(
  name: string,
  text: string,
  nowMs: number,
  warn: (message: string) => void,
): Connection {
  const context: Context = parseContext(text, name);
  const facts = readCertificate(context.certificate);
  const { state, leftMs } = renewalOf(facts, nowMs);
  if (state === "late") {
    const left = formatDurationMs(Math.max(0, leftMs));
    const options = formatGrantOptions(facts as Grant);
    const renew = String(suggest(`context create ${name} ${options}`));
    warn(`The certificate of context "${name}" expires in ${left}. To renew it: ${renew}`);
  }
  return connectContext(context);
}

/** Generates a context's private key and certificate signing request. */
export async function makeContextKey(
  name: string,
  grant: Grant,
): Promise<{ readonly request: string; readonly privateKey: string }> {
  const pair = await createKeyPair();
  return {
    request: await createRequest(pair, { ...grant, name }),
    privateKey: await exportKey(pair.privateKey),
  };
}

export { readCertificate };
