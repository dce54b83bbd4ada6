/** Common causes of a failed connection, matched against an error's code and message. */
const causes: readonly (readonly [pattern: RegExp, cause: string])[] = [
  [/ECONNREFUSED|connection refused/i, "connection refused"],
  [/ETIMEDOUT|timed out/i, "the connection timed out"],
  [/EHOSTUNREACH|no route to host/i, "no route to the host"],
  [/ENETUNREACH|network is unreachable/i, "the network is unreachable"],
  [/ENOTFOUND|EAI_AGAIN|dns error/i, "the host name could not be resolved"],
  [
    /ECONNRESET|connection reset|connection closed before|error reading a body/i,
    "the server closed the connection before its response was complete",
  ],
];

/**
 * Returns a short phrase that explains why a network request failed.
 *
 * The message of `fetch` is only "fetch failed". The error's `cause` has the reason, after the request's URL. The URL is
 * removed, because it can contain a secret, such as a webhook's token.
 */
export function describeNetworkError(error: unknown): string {
  const { cause } = error as Error;
  const { code = "", message }: Error & { code?: string } = cause instanceof Error
    ? cause
    : error as Error;
  const reason = message.split("\n")[0]
    .replace(/^error sending request (from \S+ )?for (url )?\S+( \(\S+\))?: /, "")
    .replace(/^client error \(\w+\): /, "");
  return causes.find(([pattern]) => pattern.test(`${code} ${reason}`))?.[1] ?? reason;
}
