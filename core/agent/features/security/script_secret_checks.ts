import { hasCapability, olderAgentProblem, type Problem } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { ValidatedDraft } from "../../engine/deploy_hooks.ts";
import { activitySecretsIn, scriptSecretsOf } from "../../services/state/script_secrets.ts";

/** Returns a problem for each host of a service whose agent cannot give scripts their secrets. */
export async function olderScriptHosts(
  store: Pick<Store, "host">,
  { clout, instances = [] }: Pick<ValidatedDraft, "clout" | "instances">,
): Promise<Problem[]> {
  const hasSecrets = activitySecretsIn(clout).length > 0 ||
    clout.vertexes.values().some((each) => scriptSecretsOf(each).length > 0);
  if (!hasSecrets) return [];
  const hosts = new Set(instances.filter(({ want }) => want !== "absent").map(({ host }) => host));
  const specs = await Promise.all([...hosts].map((host) => store.host(host).read()));
  return specs.flatMap((spec) =>
    spec === undefined || hasCapability(spec, "script-secrets") ? [] : olderAgentProblem(
      spec,
      "script-secrets",
      { what: `Cannot use "$secret" in a service that runs on host "${spec.name}"` },
    )
  );
}
