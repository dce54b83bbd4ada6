import { type Client, toProblems } from "../../api/mod.ts";

const timeoutMs = 3_000;

/** Rethrows the error of a stream. An agent just closes the connections of a revoked or expired context, so a new request finds that reason. */
export async function explainLostAccess(client: Client, error: unknown): Promise<never> {
  if (toProblems(error, "run the command")[0].code !== "API_CONNECTION_LOST") throw error;
  const refusal = await client.call("status", {}, AbortSignal.timeout(timeoutMs)).then(
    () => error,
    (found) => found,
  );
  throw toProblems(refusal, "run the command")[0].code.startsWith("TRUST_") ? refusal : error;
}
