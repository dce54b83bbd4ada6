/** Names the services whose reservations keep an instance from being placed, as far as the caller may see them. */
import {
  coversNamespace,
  formatBytes,
  formatServiceRef,
  message,
  messageOf,
  type Problem,
  withParts,
} from "../../../base/mod.ts";
import type { EngineContext } from "../engine_context.ts";

const holdersMax = 5;

export function lacksResources({ code, where }: Problem): boolean {
  return code === "PLAN_REFUSED" && /^properties\.(memory|cpus)$/.test(where?.path ?? "");
}

export async function nameHolders(
  { summaries }: EngineContext,
  problems: readonly Problem[],
  namespaces?: readonly string[],
): Promise<Problem[]> {
  const services = await summaries.all();
  return problems.map((each) => {
    if (!lacksResources(each)) return each;
    const key = each.where!.path === "properties.cpus" ? "cpus" : "memoryBytes";
    const amounts = new Map<string, number>();
    for (const { hosts, view: { ref } } of services) {
      const name = coversNamespace({ namespaces }, ref.namespace)
        ? formatServiceRef(ref)
        : "other namespaces";
      amounts.set(
        name,
        hosts.reduce((sum, { requests }) => sum + requests[key], amounts.get(name) ?? 0),
      );
    }
    const holders = [...amounts].filter(([, amount]) => amount > 0).sort(([, a], [, b]) => b - a)
      .slice(0, holdersMax)
      .map(([name, amount]) =>
        `${name} (${key === "cpus" ? `${+amount.toFixed(2)} CPUs` : formatBytes(amount)})`
      );
    return holders.length === 0 ? each : withParts({
      ...each,
      why: message(
        messageOf(each, "why") ?? "",
        `. Largest reservations in the cluster: ${holders.join(", ")}`,
      ),
    });
  });
}
