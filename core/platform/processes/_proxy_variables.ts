/**
 * Returns the agent's proxy variables in both spellings, because apt and curl ignore `HTTP_PROXY`. The host's loopback
 * addresses are always exempt.
 */
export function proxyVariables(env: Pick<Deno.Env, "get"> = Deno.env): Record<string, string> {
  const read = (name: string): string => env.get(name.toUpperCase()) || env.get(name) || "";
  const proxies = ["http_proxy", "https_proxy", "all_proxy"].filter(read).map((
    name,
  ) => [name, read(name)]);
  if (proxies.length === 0) return {};
  const given = read("no_proxy").split(/[\s,]+/).filter(Boolean);
  if (given.includes("*")) return {};
  const exempt = [...new Set([...given, "localhost", "127.0.0.1", "::1"])].join();
  return Object.fromEntries(
    [...proxies, ["no_proxy", exempt]].flatMap((
      [name, value],
    ) => [[name, value], [name.toUpperCase(), value]]),
  );
}
