import { sameJson } from "../../base/mod.ts";
import { type Clout, edgeKey } from "../../clout/mod.ts";
import { type CertificateSettings, certificatesIn } from "../graph/certificates.ts";
import { isTrusted } from "../graph/trusted.ts";
import type { InstanceChange, ServicePlan } from "./service_plan.ts";

/**
 * Adds the instances that get another certificate to the changes of a plan, and returns the ids of those that restart for it.
 *
 * No step shows this change: the restart or reload follows when the certificate has been issued.
 */
export function withCertificateChanges(
  { changes, instances }: Pick<ServicePlan, "changes" | "instances">,
  { before, clout }: { readonly before: Clout | undefined; readonly clout: Clout },
): { readonly changes: readonly InstanceChange[]; readonly restarting: ReadonlySet<string> } {
  const earlier = new Map(certificatesIn(before).map(({ node, wish }) => [node, wish]));
  const replaced = certificatesIn(clout).filter(({ node, wish }) =>
    earlier.has(node) && !sameJson(identityOf(earlier.get(node)!), identityOf(wish))
  );
  const restarting = new Set(
    instances.filter(({ vertex, want }) =>
      want === "running" && before && restartsForNewServer(before, clout, vertex)
    )
      .map(({ id }) => id),
  );
  if (replaced.length === 0) return { changes, restarting };
  const all = changes.map((each): InstanceChange => {
    const instance = instances.find(({ id, want }) => id === each.id && want === "running");
    const vertex = instance && clout.vertexes.get(instance.vertex);
    const used = replaced.filter(({ node }) =>
      vertex?.edges.some(({ target }) => clout.vertexes.get(target)?.name === node)
    );
    if (used.length === 0 || each.change !== "unchanged" && each.change !== "update") return each;
    const reloads = typeof vertex!.properties.get("reload_signal") === "string";
    if (!reloads) restarting.add(each.id);
    const reasons = used.map(({ node, wish: { names, forSites, acme } }) =>
      `it ${reloads ? "reloads" : "restarts"} when ${
        URL.parse(acme?.directory ?? "")?.host ?? "the cluster"
      } has issued certificate "${node}" for ${forSites ? "each site" : names.join(", ")}`
    );
    const others = each.change === "update" ? each.reasons : [];
    return { ...each, change: "update", reasons: [...others, ...reasons] };
  });
  return { changes: all, restarting };
}

/** Each server node has its own certificate authority, so a client gets another certificate if its server is renamed. */
function restartsForNewServer(before: Clout, after: Clout, vertex: string): boolean {
  const { edges, properties } = after.vertexes.get(vertex)!;
  const earlier = before.vertexes.get(vertex)?.edges.filter(isTrusted) ?? [];
  return !properties.has("reload_signal") &&
    edges.filter(isTrusted).some((edge) =>
      earlier.some((each) => edgeKey(each) === edgeKey(edge) && each.target !== edge.target)
    );
}

/** The properties whose change requires another certificate. */
function identityOf({ names, acme, lifeMs }: CertificateSettings): (string | number)[] {
  return [acme?.directory ?? "", lifeMs ?? 0, ...names.toSorted()];
}
