/** Judges the paths that start on this host. */
import type { PathOutcome } from "../../../ports/mod.ts";
import type { ClientCheck, Verdict } from "./path_check.ts";
import type { Prober } from "./prober.ts";

/** Returns a verdict for each check. */
export async function judgeClients(
  prober: Prober,
  checks: readonly ClientCheck[],
): Promise<Verdict[]> {
  const results = await prober.send(
    checks.map(({ from, kind, to }) => ({ from, to, protocol: kind === "dns" ? "dns" : "tcp" })),
  );
  const refused = checks.filter(({ kind }, at) =>
    kind === "connection" && results[at].outcome === "closed"
  );
  const listening = await findListening(prober, refused);
  const judge = async (check: ClientCheck, outcome: PathOutcome): Promise<Verdict> => {
    if (outcome === "open" || outcome === "closed" && check.kind === "network") return "passed";
    if (outcome === "unknown") return "unknown";
    if (outcome === "closed") return listening.has(check) ? { outcome } : "unknown";
    return await prober.isRunning(check.host) ? { outcome } : "undecided";
  };
  return await Promise.all(checks.map((check, at) => judge(check, results[at].outcome)));
}

/** A reset comes from a firewall only if the server's own host can connect. */
async function findListening(
  prober: Prober,
  checks: readonly ClientCheck[],
): Promise<ReadonlySet<ClientCheck>> {
  const found = await Promise.all(
    Map.groupBy(checks, ({ host }) => host).entries().map(async ([host, own]) => {
      const results = await prober.ask(host, host, own.map(({ to }) => to.port));
      return own.filter((_, at) => results?.[at]?.outcome === "open");
    }),
  );
  return new Set(found.flat());
}
